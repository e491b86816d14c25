import { checkResult } from '../../../pkg/cluster/host/run-command.ts';
import { tryKubectl } from './cluster.ts';
import { testMemoryLimits } from './memory-limits.ts';
import { useCluster } from './use-cluster.ts';

useCluster('shared');

// The smoke test runs the same without root.
testMemoryLimits(async (args, input) => checkResult(['kubectl', ...args], await tryKubectl(args, input)));
