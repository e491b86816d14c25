/** kind's nodes are on a Docker network, so scripts name a registry by its container. */
import { request } from 'node:http';
import type { ContainerInfo, ContainerInspectInfo } from 'dockerode';
import { readTextResponse, responseTo } from '../../../base/http/client-response.ts';
import type { Environment } from '../../host/host-user.ts';
import { portOf } from '../../images/outbound/host-proxy.ts';
import { engineAddresses } from './engine-address.ts';

const engineMsMax = 5_000;

/** It does without dockerode, which would triple the size of the processes that every cluster runs. */
async function get<Result>(socketPath: string, path: string): Promise<Result> {
  const response = await responseTo(request({ socketPath, path, signal: AbortSignal.timeout(engineMsMax) }));
  return JSON.parse((await readTextResponse(response)).text) as Result;
}

async function hasName(socket: string, { Id, Names, NetworkSettings }: ContainerInfo, name: string): Promise<boolean> {
  // A name that could be on the internet counts only on the network where kind's nodes would resolve it.
  if (NetworkSettings.Networks['kind'] === undefined) return !name.includes('.') && Names.includes(`/${name}`);
  if (Names.includes(`/${name}`)) return true;
  // The list of containers lacks their aliases.
  const { NetworkSettings: details } = await get<ContainerInspectInfo>(socket, `/containers/${Id}/json`);
  return ((details.Networks['kind']?.Aliases ?? []) as readonly string[]).includes(name);
}

/** Prefers a published port, because the host cannot reach the containers of a rootless engine or a virtual machine. */
function addressOf({ Ports, NetworkSettings: { Networks } }: ContainerInfo, port: number): string | undefined {
  const published = Ports.find((row) => row.PrivatePort === port && row.Type === 'tcp' && row.PublicPort > 0);
  if (published === undefined) {
    const address = (Networks['kind'] ?? Object.values(Networks)[0])?.IPAddress;
    return address ? `${address}:${port}` : undefined;
  }
  const address = !published.IP || ['0.0.0.0', '::'].includes(published.IP) ? '127.0.0.1' : published.IP;
  return `${address.includes(':') ? `[${address}]` : address}:${published.PublicPort}`;
}

async function findAddress(target: URL, env: Environment): Promise<string | undefined> {
  for (const socket of engineAddresses(env).flatMap(({ url }) => /^unix:\/\/(.+)/.exec(url)?.[1] ?? []))
    for (const container of await get<readonly ContainerInfo[]>(socket, '/containers/json').catch(() => []))
      if (await hasName(socket, container, target.hostname).catch(() => false))
        return addressOf(container, portOf(target));
  return undefined;
}

/** Returns the URL at which the host reaches the container that `target` names, if a local engine has one. */
export async function containerUrl(target: URL, env: Environment): Promise<URL | undefined> {
  // The engine is not asked about ordinary registries.
  if (target.hostname.includes('.') && target.protocol === 'https:' && target.port === '') return undefined;
  const address = await findAddress(target, env).catch(() => undefined);
  return address === undefined ? undefined : new URL(`${target.protocol}//${address}`);
}
