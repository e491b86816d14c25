// Records the cases of cases.ts on a real cluster, which must be disposable:
//
//     coxswain create diagnosis --quick --workers 1 --offline
//     npx tsx test/integration/diagnosis/record.ts apply
//     npx tsx test/integration/diagnosis/record.ts save     # three minutes later
import { writeFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { diagnoseCluster } from '../../../pkg/diagnosis/client/diagnose-cluster.ts';
import { ClusterReader } from '../../../pkg/diagnosis/client/read-cluster.ts';
import { connectionFlags } from '../../../pkg/kubectl/flags/flag-sets.ts';
import { parseFlags } from '../../../pkg/kubectl/flags/flags.ts';
import { chooseContext, LazyTransport } from '../../../pkg/kubectl/host/connection.ts';
import { KubeconfigFiles } from '../../../pkg/kubectl/host/kubeconfig-files.ts';
import { applyCases } from './apply-cases.ts';
import { recordingFile, type Recording } from './recorded-server.ts';

async function save(): Promise<void> {
  const context = chooseContext(new KubeconfigFiles(''), parseFlags([], connectionFlags, ''));
  const transport = new LazyTransport(() => context, new SystemClock());
  try {
    const { cluster, now } = await new ClusterReader(transport).snapshot(undefined);
    const { findings } = await diagnoseCluster(transport);
    const logs = findings.flatMap(({ namespace, pod, container, log }) =>
      log ? [[`${namespace}/${pod}/${container}`, log]] : [],
    );
    const recording: Recording = { now, objects: Object.fromEntries(cluster), logs: Object.fromEntries(logs) };
    writeFileSync(recordingFile('cases'), gzipSync(JSON.stringify(recording)));
  } finally {
    transport.close();
  }
}

if (process.argv[2] === 'apply') applyCases();
else if (process.argv[2] === 'save') void save();
else throw new Error('usage: record.ts apply|save');
