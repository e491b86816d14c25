import type { Outgoing } from '../../../apiserver/contracts/outgoing.ts';
import { functionOutgoing, splitOutgoing } from '../../../apiserver/outgoing/function-outgoing.ts';
import { serveCommand } from '../simulated-streams.ts';
import type { FakeExec } from './fake-exec.ts';
import { isFakeAddress } from './fake-node.ts';

/** Serves the API server's requests to fake nodes and their pods in this process, and passes others to `network`. */
export function fakeNodeOutgoing(network: Outgoing, exec: FakeExec): Outgoing {
  const kubelet = functionOutgoing((request) => {
    const { host, path } = request;
    const url = new URL(path, 'https://kubelet');
    const [, verb, namespace = '', pod = '', container = ''] = url.pathname.split('/').map(decodeURIComponent);
    if (verb !== 'exec')
      throw new Error(`${host} is a fake node or pod; logs and connections need simulated containers`);
    const rule = exec.run({ namespace, pod, container, command: url.searchParams.getAll('command') });
    if (rule === undefined) throw new Error(`${host} is a fake node, and no exec rule matches the command`);
    return serveCommand(request, async ({ input, out, err }) => {
      // Discard the input, so that the client is not blocked while writing it.
      void (async () => {
        while ((await input?.read()) !== undefined);
      })();
      if (rule.stdout) out(rule.stdout);
      if (rule.stderr) err(rule.stderr);
      return rule.exitCode ?? 0;
    });
  });
  return splitOutgoing(({ host }) => isFakeAddress(host), kubelet, network);
}
