/**
 * Movie reviews, the other published workload of workflows: a review is put together from parts that functions bring at the same time. Whoever brings
 * the last one has it stored.
 */

import type { Workflow } from "../libraries/workflows/api.ts";
import { workflow } from "../libraries/workflows/workflow.ts";

const PARTS = 5;

interface Review {
  /** Names the review, and the item that it is put together in. */
  readonly id: number;
  readonly user: number;
  readonly movie: number;
}

interface Part {
  readonly review: Review;
  readonly name: string;
  readonly value: unknown;
}

const upload = (flow: Workflow, review: Review, name: string, value: unknown) =>
  flow.callAsync("ComposeReview.Upload", { review, name, value } satisfies Part);

const list = (table: string, owner: "user" | "movie") =>
  workflow({
    description: `Adds a review to those of its ${owner}.`,
    *run(flow, _, input) {
      const { id, [owner]: key } = input as Review;
      yield* flow.read(table, key);
      yield* flow.change(table, key, { set: { newest: id }, add: { reviews: 1 } });
    },
  });

export const MOVIE = {
  "movie.review": workflow({
    description: "Takes a review, and answers once all who have a part in it have been asked.",
    arguments: { user: 1, movie: 1 },
    *run(flow, { user, movie }) {
      const review: Review = { id: flow.id, user: Math.floor(user), movie: Math.floor(movie) };
      yield* flow.call("ComposeReview.Begin", review);
      yield* flow.callAll([
        ["UniqueId.Upload", review],
        ["User.Upload", review],
        ["MovieId.Upload", review],
        ["Text.Upload", review],
      ]);
    },
  }),
  "movie.begin": workflow({
    description: "Makes the item that a review is put together in.",
    *run(flow, _, review) {
      yield* flow.write("parts", (review as Review).id, { count: 0 });
    },
  }),
  "movie.uniqueId": workflow({
    description: "Brings the review's number.",
    *run(flow, _, input) {
      const review = input as Review;
      yield* upload(flow, review, "id", review.id);
    },
  }),
  "movie.user": workflow({
    description: "Looks up who wrote the review.",
    *run(flow, _, input) {
      const review = input as Review;
      yield* upload(flow, review, "user", yield* flow.read("users", review.user));
    },
  }),
  "movie.movieId": workflow({
    description: "Looks up the movie, and has its rating brought.",
    *run(flow, _, input) {
      const review = input as Review;
      yield* upload(flow, review, "movie", yield* flow.read("movies", review.movie));
      yield* flow.callAsync("Rating.Upload", review);
    },
  }),
  "movie.rating": workflow({
    description: "Brings the rating.",
    *run(flow, _, review) {
      yield* upload(flow, review as Review, "rating", 5);
    },
  }),
  "movie.text": workflow({
    description: "Brings the text.",
    *run(flow, _, review) {
      yield* upload(flow, review as Review, "text", "x".repeat(256));
    },
  }),
  "movie.upload": workflow({
    description: "Adds a part to a review, and has it stored if that was the last one.",
    *run(flow, _, input) {
      const { review, name, value } = input as Part;
      yield* flow.change("parts", review.id, { set: { [name]: value }, add: { count: 1 } });
      const parts = (yield* flow.read("parts", review.id)) as { readonly count: number } | undefined;
      // Who reads late may find that others have put it together already.
      if (parts === undefined || parts.count < PARTS) return;
      for (const method of ["ReviewStorage.Store", "UserReview.Add", "MovieReview.Add"])
        yield* flow.callAsync(method, review);
      yield* flow.discard("parts", review.id);
    },
  }),
  "movie.store": workflow({
    description: "Stores a review.",
    *run(flow, _, review) {
      yield* flow.write("reviews", (review as Review).id, review);
    },
  }),
  "movie.userReview": list("reviewsOfUsers", "user"),
  "movie.movieReview": list("reviewsOfMovies", "movie"),
};
