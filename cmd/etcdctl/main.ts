import { buffer } from 'node:stream/consumers';
import { runEtcdctlCommand } from '../../pkg/etcdctl/etcdctl.ts';

export async function main(argv: readonly string[]): Promise<void> {
  process.exitCode = await runEtcdctlCommand(argv, {
    env: process.env,
    stdout: (chunk) => process.stdout.write(chunk),
    stderr: (text) => process.stderr.write(text),
    readStdin: () => buffer(process.stdin),
    // Signals end the process.
    signal: new AbortController().signal,
    pkiDirectory: '/etc/kubernetes/pki/etcd',
    etcdutl: async (words) => {
      await (await import('../etcdutl/main.ts')).main(words);
      return Number(process.exitCode ?? 0);
    },
  });
}
