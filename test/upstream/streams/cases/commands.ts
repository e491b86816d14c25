/** exec and attach. */
import { until } from '../../../../pkg/base/testing/until.ts';
import { podNames } from '../fixture/fixture.ts';
import { commandProtocols, type Protocol } from '../session.ts';
import { type Behavior, type Case, httpCase, sessionCase } from './case.ts';

/** One protocol for each way through the API server. */
const mainProtocols: readonly Protocol[] = [
  'WebSocket(v5.channel.k8s.io)',
  'WebSocket(v4.channel.k8s.io)',
  'SPDY(v4.channel.k8s.io)',
];

const unusualOffers: readonly Protocol[] = [
  'WebSocket(v4.channel.k8s.io, v5.channel.k8s.io)',
  'WebSocket(channel.k8s.io, v4.channel.k8s.io)',
  'WebSocket(unknown, v4.channel.k8s.io)',
  'WebSocket(v3.channel.k8s.io)',
  'WebSocket(unknown)',
  'SPDY(v5.channel.k8s.io, v4.channel.k8s.io)',
  'SPDY(v2.channel.k8s.io, v4.channel.k8s.io)',
  'SPDY(unknown)',
  'SPDY()',
];

const streamQueries = [
  '',
  'stdout=true',
  'stderr=true',
  'stdout=True&stderr=False',
  'stdout=&stderr=0',
  'stdout=false&stdout=true',
  'tty=true',
  'stderr=true&tty=true',
  'stdout=1&container=',
  'stdout=1&container=absent',
];

function exec(query: string, ...command: readonly string[]): string {
  return `pods/running/exec?${[query, ...command.map((word) => `command=${encodeURIComponent(word)}`)].join('&')}`;
}

/** This prints to both streams, and fails. */
const listFiles = ['ls', '-d', '/fixture', '/absent'];

const sendLargeInput: Behavior = {
  name: 'send 3 MB and end the input',
  act: (session) => {
    session.send('stdin', 'abc'.repeat(1_000_000));
    session.end('stdin');
  },
};

const useUnknownChannel: Behavior = {
  name: 'send on an unknown channel, and then a line',
  act: (session) => {
    session.send('unknown', 'ignored');
    session.send('stdin', 'line\n');
  },
};

const resize: Behavior = {
  name: 'resize the terminal',
  act: async (session) => {
    session.send('resize', '{"Width":123,"Height":45}\n');
    return { size: await until('the new size', () => /45 123/.exec(session.received['stdout'] ?? '')?.[0]) };
  },
};

const converse: Behavior = {
  name: 'send a line and read the reply',
  act: async (session) => {
    // containerd can pass on the first input before it has connected the output.
    const reply = (): string | undefined => {
      session.send('stdin', 'echo hello\n');
      return /hello\r?\n/.exec(session.received['stdout'] ?? '')?.[0] ?? session.received['error'];
    };
    return { reply: await until('the reply', reply, { intervalMs: 50 }) };
  },
};

/** A client that is cut off can block the output of its container in containerd. */
const converseAndDetach: Behavior = {
  name: converse.name,
  act: async (session, cluster) => {
    const answer = await converse.act(session, cluster);
    session.leave();
    await session.ended;
    return answer;
  },
};

const runningPods = ['running', 'restarted', 'terminating'];

export const commandCases: readonly Case[] = [
  ...commandProtocols.flatMap((protocol) => [
    sessionCase(protocol, exec('stdout=1&stderr=1', 'echo', '', 'a b', 'é&=+%;')),
    sessionCase(protocol, exec('stdout=1&stderr=1', ...listFiles)),
    sessionCase(protocol, exec('stdout=1', 'absent')),
    sessionCase(protocol, exec('stdout=1', 'seq', '200000')),
    sessionCase(protocol, exec('stdin=1&stdout=1&stderr=1&tty=1', 'cat'), converse),
    sessionCase(protocol, exec('stdin=1&stdout=1', 'head', '-1'), useUnknownChannel),
    sessionCase(protocol, 'pods/several/attach?container=shell&stdin=1&stdout=1', converseAndDetach),
    sessionCase(protocol, 'pods/several/attach?container=terminal&stdin=1&stdout=1&tty=1', converseAndDetach),
    sessionCase(protocol, 'pods/waiting/exec?stdout=1&command=date'),
  ]),
  ...commandProtocols
    .filter((protocol) => /SPDY|v5/.test(protocol))
    .map((protocol) => sessionCase(protocol, exec('stdin=1&stdout=1', 'cat'), sendLargeInput)),
  ...unusualOffers.map((protocol) => sessionCase(protocol, exec('stdout=1', 'echo'))),
  ...mainProtocols.flatMap((protocol) => [
    ...streamQueries.map((query) => sessionCase(protocol, exec(query, ...listFiles))),
    sessionCase(protocol, exec('stdout=1')),
    sessionCase(protocol, exec('stdin=1&stdout=1&tty=1', 'timeout', '30', 'watch', '-n1', 'stty', 'size'), resize),
    sessionCase(protocol, 'pods/running/attach'),
    sessionCase(protocol, 'pods/several/exec?container=init&stdout=1&command=echo'),
    sessionCase(protocol, 'pods/several/attach?container=init&stdout=1'),
    sessionCase(protocol, 'pods/initializing/exec?container=init&stdout=1&command=echo'),
    ...podNames.map((pod) => sessionCase(protocol, `pods/${pod}/exec?stdout=1&command=echo`)),
    ...podNames
      .filter((pod) => !runningPods.includes(pod))
      .map((pod) => sessionCase(protocol, `pods/${pod}/attach?stdout=1`)),
  ]),
  ...['GET', 'POST', 'PUT'].flatMap((method) =>
    ['exec?stdout=1&command=echo', 'attach', 'portforward', 'exec/', 'exec/more'].map((request) =>
      httpCase(method, `pods/running/${request}`),
    ),
  ),
];
