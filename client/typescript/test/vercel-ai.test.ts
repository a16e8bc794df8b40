// The subjects share one process, because the AI SDK is slow to load.
import "./vercel-ai/approvals.js";
import "./vercel-ai/caps.js";
import "./vercel-ai/changes.js";
import "./vercel-ai/decisions.js";
import "./vercel-ai/failures.js";
import "./vercel-ai/graphs.js";
import "./vercel-ai/identity.js";
import "./vercel-ai/limiters.js";
import "./vercel-ai/opaque.js";
import "./vercel-ai/reordering.js";
import "./vercel-ai/results.js";
import "./vercel-ai/streams.js";
import "./vercel-ai/surroundings.js";
import "./vercel-ai/outages.js";
import "./vercel-ai/unwinding.js";
