// Kill this process at any point and start it again: each refund continues where it was.
import { app } from "./refunds.mjs";

await app.serve();
