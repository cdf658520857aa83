/**
 * Travel reservation, the larger of the two published workloads of workflows: hotels near a place and their rates, recommendations, and
 * reservations of a hotel and a flight together.
 *
 * As published, hotels stand on a line: half of the places that are asked for have five of them within 10 km, and the others none.
 */

import { measured, now, work } from "../boki/client/log-api.ts";
import { workflow } from "../libraries/workflows/workflow.ts";

/** A place in thousandths of degrees from where clients begin to ask. */
interface Place {
  readonly north: number;
  readonly east: number;
}

const NEAR_KM = 10;
const HOTELS_SHOWN = 5;

/** Of the hotels that stand beside the line. */
const FIRST_HOTELS: readonly Place[] = [
  { north: 3.2, east: -159.2 },
  { north: 1.9, east: -148.5 },
  { north: 1.9, east: -155.1 },
  { north: 10.1, east: -141 },
  { north: -0.4, east: -166.1 },
  { north: 2.8, east: -149.5 },
];
/** South-west corner of the places that are asked for. */
const LATITUDE = 37.7835;

function placeOf(hotel: number): Place {
  return FIRST_HOTELS[hotel - 1] ?? { north: 6 * hotel, east: 8 * hotel - 158 };
}

/** On a sphere, of which so small a part is flat. */
function distanceKm(one: Place, other: Place): number {
  const kmPerThousandth = 0.1112;
  const middle = LATITUDE + (one.north + other.north) / 2_000;
  const east = (one.east - other.east) * Math.cos((middle * Math.PI) / 180);
  return kmPerThousandth * Math.hypot(one.north - other.north, east);
}

/** The nearest hotels that are near, the nearest first. */
export function nearestOf(hotels: readonly number[], place: Place): number[] {
  return hotels
    .map((hotel) => ({ hotel, km: distanceKm(place, placeOf(hotel)) }))
    .filter(({ km }) => km <= NEAR_KM)
    .sort((a, b) => a.km - b.km)
    .slice(0, HOTELS_SHOWN)
    .map(({ hotel }) => hotel);
}

interface Trip {
  readonly hotel: number;
  readonly flight: number;
}

const book = (what: string) =>
  workflow({
    description: `Books a ${what}, as a part of a trip.`,
    *run(flow, _, input) {
      const key = input as number;
      const free = yield* flow.read(`${what}s`, key);
      // As published, places do not become fewer.
      yield* flow.write(`${what}s`, key, free);
    },
  });

export const TRAVEL = {
  "travel.search": workflow({
    description: "Shows the rates of the hotels near a place.",
    arguments: { north: 0, east: 0 },
    *run(flow, place) {
      return yield* flow.call("Search.Nearby", place);
    },
  }),
  "travel.recommend": workflow({
    description: "Shows hotels that others liked.",
    *run(flow) {
      return yield* flow.call("Recommendation.Best");
    },
  }),
  "travel.login": workflow({
    description: "Looks a user up.",
    arguments: { user: 1 },
    *run(flow, { user }) {
      return yield* flow.call("User.Check", user);
    },
  }),
  "travel.reserve": workflow({
    description: "Books a hotel and a flight, or neither.",
    arguments: { hotel: 1, flight: 1 },
    *run(flow, trip) {
      return yield* flow.call("Frontend.Reserve", trip);
    },
  }),
  "travel.nearby": workflow({
    description: "Asks for hotels near a place, then for their rates.",
    *run(flow, _, place) {
      const hotels = yield* flow.call("Geo.Nearby", place);
      return yield* flow.call("Rate.Of", hotels);
    },
  }),
  "travel.geo": workflow({
    description: "Finds the nearest hotels.",
    *run(flow, _, place) {
      const hotels = (yield* flow.scan("points")) as readonly number[];
      yield* work("search", hotels.length);
      return nearestOf(hotels, place as Place);
    },
  }),
  "travel.rate": workflow({
    description: "Reads the rates of hotels, one after the other.",
    *run(flow, _, input) {
      const rates: unknown[] = [];
      for (const hotel of input as readonly number[]) rates.push(yield* flow.read("rates", hotel));
      return rates;
    },
  }),
  "travel.recommendation": workflow({
    description: "Looks through all hotels for the best.",
    *run(flow) {
      const hotels = (yield* flow.scan("recommendations")) as readonly number[];
      yield* work("search", hotels.length);
      return hotels.slice(0, 1);
    },
  }),
  "travel.user": workflow({
    description: "Reads a user's item.",
    *run(flow, _, user) {
      return (yield* flow.read("users", user as number)) !== undefined;
    },
  }),
  "travel.trip": workflow({
    description: "Books a hotel and a flight in one transaction, then has the order written down.",
    measures: ["booking"],
    *run(flow, _, input) {
      const begunNanos = yield* now();
      const { hotel, flight } = input as Trip;
      const isBooked = yield* flow.transaction(function* () {
        yield* flow.call("Hotel.Book", Math.floor(hotel));
        yield* flow.call("Flight.Book", Math.floor(flight));
        return true;
      });
      if (isBooked !== true) return false;
      yield* measured("booking", begunNanos);
      yield* flow.callAsync("Order.Place", input);
      return true;
    },
  }),
  "travel.hotel": book("hotel"),
  "travel.flight": book("flight"),
  "travel.order": workflow({
    description: "Writes an order down.",
    *run(flow, _, trip) {
      yield* flow.write("orders", flow.id, trip);
    },
  }),
};
