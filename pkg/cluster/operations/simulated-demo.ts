import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { advice, type Advice, coxswain } from '../../base/advice.ts';
import type { ClusterHost } from '../drivers/backend.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { builtInCommand } from '../host/built-in-kubectl.ts';
import { stateFiles } from '../model/state/layout.ts';
import { showNginx, type DemoHost } from './demo.ts';

const controlPlaneFlags = ['--nodes=2', '--containers=simulated'];

/** Runs a control plane, whose kubeconfig is in a temporary directory, until `use` has finished. */
async function withControlPlane<T>(host: DemoHost, use: (stateDirectory: string) => Promise<T>): Promise<T> {
  const stateDirectory = await mkdtemp(path.join(tmpdir(), 'coxswain-demo-'));
  const flags = ['--exit-with-parent', `--kubeconfig=${stateFiles.connection.pathIn(stateDirectory)}`];
  const [program, ...args] = builtInCommand(host.bundle, ['control-plane', ...controlPlaneFlags, ...flags]);
  const child = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  const exited = once(child, 'exit');
  try {
    await host.progress.phase('embedded control plane with simulated containers', async () => {
      // It prints its first line when it is ready.
      const isReady = await Promise.race([once(child.stdout, 'data').then(() => true), exited.then(() => false)]);
      if (!isReady) throw new ClusterError('boot-failed', 'the embedded control plane exited', 'see its output above');
    });
    return await use(stateDirectory);
  } finally {
    child.stdin.destroy();
    await exited;
    await rm(stateDirectory, { recursive: true, force: true });
  }
}

/** Runs the demo on the embedded control plane, and leaves nothing running. `cause` says why nodes cannot run. */
export async function runSimulatedDemo(
  host: DemoHost & Pick<ClusterHost, 'print'>,
  cause: { readonly message: string; readonly fix: Advice },
): Promise<void> {
  const { write, print } = host;
  write('No real container runs in this demo. It uses simulated containers instead.\n');
  print(advice`cause:  ${cause.message}\nfix:    ${cause.fix}\n`);
  const { clusterIp, title } = await withControlPlane(host, (stateDirectory) =>
    showNginx({ ...host, stateDirectory }, (kubectl) => ({
      name: 'a simulated pod',
      exec: (command) => kubectl(['exec', 'deployment/nginx-deployment', '--', ...command]),
    })),
  );
  write(`\nSimulated response from http://${clusterIp}/: ${title}\n`);
  print(
    advice`The control plane has stopped. To keep one running, run ${coxswain('control-plane', ...controlPlaneFlags)}.`,
  );
  print('For a simulated cluster in your browser, run "make playground" in the clone.');
  write('No real container ran. For real containers, apply the fix above and run the demo again.\n');
}
