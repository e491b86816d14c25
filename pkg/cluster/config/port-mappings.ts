import { readFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import path from 'node:path';
import { isNotFound } from '../../base/errors.ts';
import { replaceFile } from '../../base/files/replace-file.ts';
import { portsFile } from '../host/owned-files.ts';

/** Forwards a port of the host to a port of one node, as kind's extraPortMappings do. */
export interface PortMapping {
  /** The address of the host to listen on. */
  readonly listenAddress: string;
  /** 0 selects a free port at each start. */
  readonly hostPort: number;
  readonly node: string;
  /** A node port of a Service, a host port of a pod, or a port of any process on the node. */
  readonly containerPort: number;
  readonly protocol: 'TCP' | 'UDP';
}

/** Formats the host's end of a mapping, such as 127.0.0.1:53/UDP. */
export function hostEndOf({ listenAddress, hostPort, protocol }: PortMapping): string {
  const address = listenAddress.includes(':') ? `[${listenAddress}]` : listenAddress;
  return `${address}:${hostPort}${protocol === 'UDP' ? '/UDP' : ''}`;
}

/** The port forwarder watches this file, so mappings change without a restart. */
export const portMappingsFile = (stateDirectory: string): string => path.join(stateDirectory, portsFile);

export function readPortMappings(file: string): readonly PortMapping[] {
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as readonly PortMapping[];
  } catch (err) {
    if (isNotFound(err)) return [];
    throw err;
  }
}

export function writePortMappings(file: string, mappings: readonly PortMapping[]): Promise<void> {
  return mappings.length === 0 ? rm(file, { force: true }) : replaceFile(file, JSON.stringify(mappings));
}
