// Runs before each test file, and gives it the cluster that it expects, whichever files ran before it.
//
// The number in a file's name says what it does to the shared cluster:
//   1-course-walk  needs a new cluster
//   1, 2 or none   clean up after themselves
//   3 to 5         damage the cluster, so the next file gets a new one
//   6 and above    create their own cluster
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { conditionFile, isClusterUp, recreateCluster } from './cluster.ts';

const name = path.basename(expect.getState().testPath ?? '');
const number = Number.parseInt(name, 10) || 2;
const condition = existsSync(conditionFile) ? readFileSync(conditionFile, 'utf8') : 'new';
const isSuitable = name.startsWith('1-course-walk') ? condition === 'new' : condition !== 'damaged';
const isKept = process.env['KEEP_CLUSTER'] === '1';

if (number < 6 && !(isClusterUp() && (isSuitable || isKept))) recreateCluster();
mkdirSync(path.dirname(conditionFile), { recursive: true });
writeFileSync(conditionFile, number < 3 ? 'used' : 'damaged');
