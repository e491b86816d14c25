import { podNames } from '../fixture/fixture.ts';
import { webSocketMessages } from '../raw-web-socket.ts';
import { chosenProtocol, type Protocol, requestUpgrade } from '../session.ts';
import { type Case, fullPath, httpCase, responseAnswer } from './case.ts';

const valuesByOption: Readonly<Record<string, readonly string[]>> = {
  container: ['', 'main', 'absent', 'a%2Fb'],
  tailLines: ['', '0', '2', '99', '-1', '1.0', '%2B1', '9223372036854775807'],
  limitBytes: ['', '0', '5', '5&tailLines=1', '5&follow=True'],
  sinceSeconds: ['', '0', '86400', 'None'],
  sinceTime: ['', 'today', '2000-01-01T00:00:00Z', '2200-01-01T00:00:00.5%2B02:00'],
  timestamps: ['', 'True', 'False'],
  previous: ['', 'False'],
  stream: ['', 'All', 'Stderr'],
  insecureSkipTLSVerifyBackend: ['True'],
  pretty: ['true'],
};

const protocols: readonly Protocol[] = [
  'WebSocket()',
  'WebSocket(binary.k8s.io)',
  'WebSocket(base64.binary.k8s.io)',
  'WebSocket(v4.channel.k8s.io)',
];

function webSocketCase(protocol: Protocol, path: string): Case {
  return {
    name: `${protocol} ${path}`,
    run: async (cluster) => {
      const upgrade = await requestUpgrade(cluster, protocol, fullPath(path, cluster));
      if (upgrade.socket === undefined) return responseAnswer(upgrade.response);
      let body = '';
      for await (const message of webSocketMessages(upgrade.socket, 'binary')) {
        body += protocol.includes('base64') ? atob(String(message)) : String(message);
      }
      return { status: 101, protocol: chosenProtocol(upgrade), body };
    },
  };
}

export const logCases: readonly Case[] = [
  ...podNames.flatMap((pod) => [
    ...['', '?previous=true', '?container=init'].map((query) => httpCase('GET', `pods/${pod}/log${query}`)),
    ...protocols.map((protocol) => webSocketCase(protocol, `pods/${pod}/log`)),
  ]),
  ...Object.entries(valuesByOption).flatMap(([option, values]) =>
    values.map((value) => httpCase('GET', `pods/running/log?${option}=${value}`)),
  ),
  ...['succeeded', 'failed', 'waiting'].map((pod) => httpCase('GET', `pods/${pod}/log?follow=true`)),
  httpCase('GET', 'pods/restarted/log?follow=true&previous=true'),
  ...['POST', 'HEAD'].map((method) => httpCase(method, 'pods/running/log')),
  ...['text/plain', 'application/json', 'text/plain, application/json'].map((accept) =>
    httpCase('GET', 'pods/running/log', { headers: { accept } }),
  ),
];
