// Requests and approves one refund on a disposable server.
import { testServer } from "caxton-sdk/testing";

import { app, refund } from "./refunds.mjs";

const server = await testServer();
await server.serve(app);
const handle = await refund.submit("A7");
const question = await handle.question();
console.log(`Approving: ${question.text}`);
await handle.answer(question, true);
console.log(await handle.result());
await server.close();
