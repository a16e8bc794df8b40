// The cluster rejects request fields that are newer than its feature level, for example during a rolling upgrade.
import {call} from './api.js';

const REPAIR_LEVEL = 12;
const SEARCH_LEVEL = 12;

let level = 0;

/** Keeps the last known level if the node does not respond; the page reports that. */
export async function loadLevel() {
  level = await call('cluster/get-node', {}).then(node => node.feature_level, () => level);
}

/** True if runs can be paused, resumed and moved. */
export const canRepair = () => level >= REPAIR_LEVEL;

/** True if tasks can be listed newest first, and by time, ancestor and wait reason. */
export const canSearch = () => level >= SEARCH_LEVEL;
