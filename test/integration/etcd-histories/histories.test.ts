import { bundledBinary } from '../../../pkg/base/testing/bundled-binary.ts';
import { freePortBlock } from '../../../pkg/base/testing/free-ports.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { runHistory } from '../../robustness/etcd-histories/history.ts';

// The histories run at the same time, because they mostly wait for timeouts.
test.concurrent.each([1, 2, 3])(
  'faults and restarts undo nothing that etcd has acknowledged, seed %i',
  async (seed) => {
    const program = [bundledBinary('etcd')];
    const etcdutl = [bundledBinary('etcdutl')];
    const directory = temporaryDirectory('etcd-history-');
    const { puts } = await runHistory({ seed, program, etcdutl, directory, firstPort: await freePortBlock() });
    expect(puts).toBeGreaterThan(200);
  },
  600_000,
);
