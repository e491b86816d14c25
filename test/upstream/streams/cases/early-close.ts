import { randomUUID } from 'node:crypto';
import { commandProtocols, portProtocols, type Protocol } from '../session.ts';
import { type Answer, type Behavior, type Case, type Cluster, sessionCase } from './case.ts';

async function storedSize(cluster: Cluster, pod: string, container: string, file: string): Promise<unknown> {
  const path = `pods/${pod}/exec?container=${container}&stdout=1&command=/fixture/stored-size.sh&command=${file}`;
  return (await sessionCase('SPDY(v4.channel.k8s.io)', path).run(cluster))['stdout'];
}

function storeAndClose(stream: string, bytes: number): Behavior {
  return {
    name: `send ${bytes} bytes and close`,
    act: async (session, cluster) => {
      const file = randomUUID();
      session.send(stream, `${file}\n${'x'.repeat(bytes)}`);
      session.leave();
      return { stored: await storedSize(cluster, 'running', 'main', file) };
    },
  };
}

const typeAndClose: Behavior = {
  name: 'send a command and close',
  act: async (session, cluster) => {
    const file = randomUUID();
    session.send('stdin', `touch /tmp/${file}\n`);
    session.leave();
    return { stored: await storedSize(cluster, 'several', 'shell', file) };
  },
};

/** The command must still run. */
function closeAtOnce(protocol: Protocol): Case {
  const run = (cluster: Cluster): Promise<Answer> => {
    const file = randomUUID();
    const act: Behavior['act'] = async (session) => {
      session.close();
      return { stored: await storedSize(cluster, 'running', 'main', file) };
    };
    const path = `pods/running/exec?stdout=1&command=touch&command=/tmp/${file}`;
    return sessionCase(protocol, path, { name: 'close', act }).run(cluster);
  };
  return { name: `${protocol} pods/running/exec, close without input`, run };
}

const webSocketProtocols = commandProtocols.filter((protocol) => protocol.startsWith('WebSocket'));

const exec = 'pods/running/exec?stdin=1&stdout=1&stderr=1&command=/fixture/store-input.sh';
const attach = 'pods/several/attach?container=shell&stdin=1&stdout=1';
const portForward = 'pods/running/portforward?ports=81';

export const earlyCloseCases: readonly Case[] = [
  ...[10, 3_000_000].flatMap((bytes) => [
    ...commandProtocols.map((protocol) => sessionCase(protocol, exec, storeAndClose('stdin', bytes))),
    ...portProtocols.map((protocol) => sessionCase(protocol, portForward, storeAndClose('data', bytes))),
  ]),
  ...commandProtocols.map((protocol) => sessionCase(protocol, attach, typeAndClose)),
  ...webSocketProtocols.map(closeAtOnce),
];
