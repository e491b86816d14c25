import { podNames } from '../fixture/fixture.ts';
import { portProtocols, type Protocol } from '../session.ts';
import { type Behavior, type Case, sessionCase } from './case.ts';

const get: Behavior = {
  name: 'send a request',
  act: (session) => {
    session.send('data', 'GET /first HTTP/1.0\r\n\r\n');
    session.send('data 2', 'GET /second HTTP/1.0\r\n\r\n');
  },
};

const unusualOffers: readonly Protocol[] = [
  'WebSocket(v5.channel.k8s.io, v4.channel.k8s.io)',
  'WebSocket(v5.channel.k8s.io)',
  'WebSocket(channel.k8s.io)',
  'WebSocket(SPDY/3.1+unknown.k8s.io)',
  'SPDY(unknown)',
  'SPDY()',
];

const portQueries = [
  '',
  'ports=',
  'ports=0',
  'ports=-1',
  'ports=65536',
  'ports=web',
  'ports=80,',
  'port=80',
  'ports=80,80',
  'ports=80&ports=80',
  'ports=%2B80',
  'ports=080',
];

export const portCases: readonly Case[] = [
  ...[...portProtocols, ...unusualOffers].map((protocol) =>
    sessionCase(protocol, 'pods/running/portforward?ports=80', get),
  ),
  ...portProtocols.flatMap((protocol) =>
    podNames.map((pod) => sessionCase(protocol, `pods/${pod}/portforward?ports=99`)),
  ),
  ...portQueries.map((query) => sessionCase('WebSocket(v4.channel.k8s.io)', `pods/running/portforward?${query}`, get)),
];
