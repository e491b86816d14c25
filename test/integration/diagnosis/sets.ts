import type { Case } from './cases.ts';
import { chartFixes } from './chart-fixes.ts';
import { joins } from './joins.ts';
import { moreChartFixes } from './more-chart-fixes.ts';
import { unusualWorkloads } from './unusual-workloads.ts';

/** The cases for a cluster with one node, by the name of their recording. */
export const sets: Readonly<Record<string, readonly Case[]>> = {
  joins,
  'public-1': [...chartFixes, ...unusualWorkloads],
  'public-2': moreChartFixes,
};
