/**
 * The movie review workload of the BokiFlow experiments. Several functions upload the parts of a review
 * concurrently, and the one that adds the last part stores the review.
 */

import type { Workflow } from "../libraries/workflows/api.ts";
import { workflow } from "../libraries/workflows/workflow.ts";

const PARTS = 5;

interface Review {
  /** The review's ID, which is also the key of the item that collects its parts. */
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
    description: `Adds a review to its ${owner}'s list.`,
    *run(flow, _, input) {
      const { id, [owner]: key } = input as Review;
      yield* flow.read(table, key);
      yield* flow.change(table, key, { set: { newest: id }, add: { reviews: 1 } });
    },
  });

export const MOVIE = {
  "movie.review": workflow({
    description: "Accepts a review, and returns once every function that contributes a part has been called.",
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
    description: "Creates the item that collects the parts of a review.",
    *run(flow, _, review) {
      yield* flow.write("parts", (review as Review).id, { count: 0 });
    },
  }),
  "movie.uniqueId": workflow({
    description: "Uploads the review's ID.",
    *run(flow, _, input) {
      const review = input as Review;
      yield* upload(flow, review, "id", review.id);
    },
  }),
  "movie.user": workflow({
    description: "Looks up the author and uploads that part.",
    *run(flow, _, input) {
      const review = input as Review;
      yield* upload(flow, review, "user", yield* flow.read("users", review.user));
    },
  }),
  "movie.movieId": workflow({
    description: "Looks up the movie, uploads that part, and starts the upload of the rating.",
    *run(flow, _, input) {
      const review = input as Review;
      yield* upload(flow, review, "movie", yield* flow.read("movies", review.movie));
      yield* flow.callAsync("Rating.Upload", review);
    },
  }),
  "movie.rating": workflow({
    description: "Uploads the rating.",
    *run(flow, _, review) {
      yield* upload(flow, review as Review, "rating", 5);
    },
  }),
  "movie.text": workflow({
    description: "Uploads the text.",
    *run(flow, _, review) {
      yield* upload(flow, review as Review, "text", "x".repeat(256));
    },
  }),
  "movie.upload": workflow({
    description: "Adds a part to a review, and stores the review if it is complete.",
    *run(flow, _, input) {
      const { review, name, value } = input as Part;
      yield* flow.change("parts", review.id, { set: { [name]: value }, add: { count: 1 } });
      const parts = (yield* flow.read("parts", review.id)) as { readonly count: number } | undefined;
      // The item is missing if another call has already completed the review.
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
