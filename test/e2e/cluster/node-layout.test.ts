import { checkResult } from '../../../pkg/cluster/host/run-command.ts';
import { tryKubectl } from './cluster.ts';
import { testNodeLayout } from './node-layout.ts';
import { useCluster } from './use-cluster.ts';

useCluster('shared');

// The smoke test runs the same without root.
testNodeLayout(async (args, input) => checkResult(['kubectl', ...args], await tryKubectl(args, input)), 'w2-k8s');
