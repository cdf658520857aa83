/**
 * The travel reservation workload of the BokiFlow experiments: hotel search with rates, recommendations, and
 * a transaction that books a hotel and a flight.
 *
 * As in the authors' data, the hotels lie on a line. Half of the queried locations have five hotels within 10
 * km, and the others have none.
 */

import { measured, now, work } from "../boki/client/log-api.ts";
import { workflow } from "../libraries/workflows/workflow.ts";

/** A location, in thousandths of a degree from the south-west corner of the queried area. */
interface Place {
  readonly north: number;
  readonly east: number;
}

const NEAR_KM = 10;
const HOTELS_SHOWN = 5;

/** The locations of the first hotels, which are not on the line. */
const FIRST_HOTELS: readonly Place[] = [
  { north: 3.2, east: -159.2 },
  { north: 1.9, east: -148.5 },
  { north: 1.9, east: -155.1 },
  { north: 10.1, east: -141 },
  { north: -0.4, east: -166.1 },
  { north: 2.8, east: -149.5 },
];
/** The latitude of the queried area's south-west corner. */
const LATITUDE = 37.7835;

function placeOf(hotel: number): Place {
  return FIRST_HOTELS[hotel - 1] ?? { north: 6 * hotel, east: 8 * hotel - 158 };
}

/** Equirectangular approximation, which is accurate over so small an area. */
function distanceKm(one: Place, other: Place): number {
  const kmPerThousandth = 0.1112;
  const middle = LATITUDE + (one.north + other.north) / 2_000;
  const east = (one.east - other.east) * Math.cos((middle * Math.PI) / 180);
  return kmPerThousandth * Math.hypot(one.north - other.north, east);
}

/** Returns the nearest hotels within range, nearest first. */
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
    description: `Books a ${what} as part of a trip.`,
    *run(flow, _, input) {
      const key = input as number;
      const free = yield* flow.read(`${what}s`, key);
      // As in the authors' code, a booking does not reduce the capacity.
      yield* flow.write(`${what}s`, key, free);
    },
  });

export const TRAVEL = {
  "travel.search": workflow({
    description: "Returns the rates of the hotels near a location.",
    arguments: { north: 0, east: 0 },
    *run(flow, place) {
      return yield* flow.call("Search.Nearby", place);
    },
  }),
  "travel.recommend": workflow({
    description: "Returns recommended hotels.",
    *run(flow) {
      return yield* flow.call("Recommendation.Best");
    },
  }),
  "travel.login": workflow({
    description: "Looks up a user.",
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
    description: "Finds the hotels near a location, then gets their rates.",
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
    description: "Reads the rates of hotels sequentially.",
    *run(flow, _, input) {
      const rates: unknown[] = [];
      for (const hotel of input as readonly number[]) rates.push(yield* flow.read("rates", hotel));
      return rates;
    },
  }),
  "travel.recommendation": workflow({
    description: "Scans all hotels for the best one.",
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
    description: "Books a hotel and a flight in one transaction, then places the order asynchronously.",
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
    description: "Stores an order.",
    *run(flow, _, trip) {
      yield* flow.write("orders", flow.id, trip);
    },
  }),
};
