import { must } from '../assert.ts';
import { findFreePort } from '../http/free-port.ts';

/** Tests choose many ports at once, so they use a wider range than clusters do. */
const lowest = 12_000;

/** A port of 127.0.0.1 on which nothing listens. */
export async function freePort(reserved: readonly number[] = []): Promise<number> {
  return must(await findFreePort(reserved, lowest), 'a free port');
}

/** Returns `count` distinct free ports. */
export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = [];
  while (ports.length < count) ports.push(await freePort(ports));
  return ports;
}
