import vm from 'node:vm';
import { type ControlPlane, startControlPlane } from '../../pkg/embedded/control-plane.ts';
import { blockOf } from './page-blocks.ts';

test('the control plane of the page has two nodes that play containers', async () => {
  const example = blockOf('pkg/embedded/simulator/README.md', "containers: 'played'");
  const start = vm.runInThisContext(`async (startControlPlane) => { ${example}; return controlPlane; }`) as (
    start: typeof startControlPlane,
  ) => Promise<ControlPlane>;
  const plane = await start(startControlPlane);
  const transport = plane.transport('kubernetes-admin', 'system:masters');
  const signal = new AbortController().signal;
  // What a node tells of its containers is there from the first one on.
  const said: string[] = [];
  while (said.at(-1)?.match(/containerd:\/\//g)?.length !== 2) {
    const { body } = await transport.send({ method: 'GET', path: '/api/v1/nodes', headers: {}, signal });
    let text = '';
    for await (const piece of body) text += String(piece);
    said.push(text);
    if (said.length > 1000) throw new Error(`the nodes never came: ${text}`);
  }
  await plane.stop();
});
