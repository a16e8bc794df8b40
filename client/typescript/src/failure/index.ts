// What an error says about an external call, and how it is stored in a run's history.

export { type Classification, Kind } from "./classification.js";
export { classify, isTransient, streamErrors, wasTurnedAway } from "./classifier.js";
export { type Failure, innerOutage, outages, read, record } from "./records.js";
