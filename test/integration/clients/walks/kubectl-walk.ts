import { once } from 'node:events';
import { connect } from 'node:net';
import { run, type Outcome } from '../server.ts';
import type { Environment } from './client.ts';
import { started } from './started.ts';

/** Runs the scenario with kubectl, using the kubeconfig in `env`. */
export async function kubectlWalk(program: string, env: Environment): Promise<Outcome> {
  const walk = env['WALK'] ?? '';
  const lines: string[] = [];
  const invoke = (args: readonly string[], input = ''): Promise<Outcome> => run(program, args, { env, input });
  const ok = async (args: readonly string[], input = ''): Promise<string> => {
    const { code, stdout, stderr } = await invoke(args, input);
    if (code !== 0) throw new Error(`kubectl ${args.join(' ')}: ${stderr}`);
    return stdout;
  };
  const reason = async (args: readonly string[], input = ''): Promise<string> =>
    /\((\w+)\)/.exec((await invoke(args, input)).stderr)?.[1] ?? 'no error';

  const { items } = JSON.parse(await ok(['get', 'configmaps', '-n', 'large', '-o', 'json'])) as {
    readonly items: readonly { readonly data: { readonly text: string } }[];
  };
  lines.push(`list ${items.length} ${items.reduce((sum, { data }) => sum + data.text.length, 0)}`);
  const paged = await invoke(['get', 'configmaps', '-n', 'large', '--chunk-size=100', '-v=6']);
  lines.push(`pages ${paged.stderr.match(/limit=100.* 200 OK|limit=100.*status="200 OK"/g)?.length ?? 0} requests`);

  const own = ['-n', walk];
  const watch = started(
    program,
    ['get', 'configmaps', ...own, '--watch', '--output-watch-events', '--no-headers'],
    env,
  );
  const events: string[] = [];
  const follow = async (): Promise<void> => {
    events.push((await watch.next()).split(' ', 1)[0] ?? '');
  };
  try {
    const first = await ok(['create', 'configmap', 'a', ...own, '--from-literal=text=1', '-o', 'json']);
    await follow();
    for (const [type, patch] of [
      ['merge', '{"data":{"merge":"1"}}'],
      ['strategic', '{"data":{"strategic":"1"}}'],
      ['json', '[{"op":"add","path":"/data/json","value":"1"}]'],
    ] as const) {
      await ok(['patch', 'configmap', 'a', ...own, `--type=${type}`, '-p', patch]);
      await follow();
    }
    const applied = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {apply: "1"}\n';
    const patched = await ok(['apply', ...own, '--server-side', '-f', '-', '-o', 'json'], applied);
    await follow();
    lines.push(
      `patched ${Object.keys((JSON.parse(patched) as { data: object }).data)
        .sort()
        .join(' ')}`,
    );
    lines.push(`conflict ${await reason(['replace', ...own, '-f', '-'], first)}`);
    await ok(['delete', 'configmap', 'a', ...own]);
    await follow();
  } finally {
    await watch.stop();
  }
  lines.push(`watch ${events.join(' ')}`, `absent ${await reason(['get', 'configmap', 'a', ...own])}`);

  const command = await invoke(['exec', '-i', 'shell', '--', 'sh', '-c', 'read word; echo $word; exit 3'], 'hello\n');
  lines.push(`exec ${command.stdout.trim()} ${command.code}`, `forward ${await forwarded(program, env)}`);
  return { code: 0, stdout: lines.join('\n'), stderr: '' };
}

/** Sends a line to the pod through `kubectl port-forward`, and returns the response. */
async function forwarded(program: string, env: Environment): Promise<string> {
  const forward = started(program, ['port-forward', 'pod/shell', `:${env['FORWARD_PORT'] ?? ''}`], env);
  try {
    const port = Number(/:(\d+) ->/.exec(await forward.next())?.[1]);
    const socket = connect({ host: '127.0.0.1', port });
    socket.write('ping\n');
    const [answer] = (await once(socket, 'data')) as [Buffer];
    socket.destroy();
    return answer.toString().trim();
  } finally {
    await forward.stop();
  }
}
