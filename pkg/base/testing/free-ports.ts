import { randomInt } from 'node:crypto';
import { createServer, type Server } from 'node:net';
import { isFreePort } from '../http/free-port.ts';

/** Provided by test/support/runner/environment.cjs. Outside of Jest, a reservation lasts until the process exits. */
declare const serversToClose: Server[] | undefined;

/** Both ranges end below 20000, where the ports of clusters begin. */
const rangeSize = 4000;
const singlePorts = { lowest: 12_000, slotSize: 2 };
const portBlocks = { lowest: 16_000, slotSize: 64 };

/** Listens on the port until the end of the test file. Returns false if it is in use. */
function hold(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy()).unref();
    server.once('error', () => resolve(false));
    server.listen({ port, host: '127.0.0.1' }, () => {
      if (typeof serversToClose !== 'undefined') serversToClose.push(server);
      resolve(true);
    });
  });
}

/**
 * Reserves a slot of consecutive ports by listening on its first one, and returns the second. No other test gets the
 * slot, however late its ports are bound, and also while their server restarts.
 */
async function reserve({ lowest, slotSize }: typeof singlePorts): Promise<number> {
  for (let attempt = 0; attempt < 1000; attempt++) {
    const first = lowest + slotSize * randomInt(Math.floor(rangeSize / slotSize));
    if (!(await hold(first))) continue;
    const areFree = Array.from({ length: slotSize - 1 }, (_, index) => isFreePort(first + 1 + index));
    if ((await Promise.all(areFree)).every(Boolean)) return first + 1;
  }
  throw new Error(`no port from ${lowest} to ${lowest + rangeSize - 1} is free`);
}

/** A reserved port of 127.0.0.1 on which nothing listens. */
export const freePort = (): Promise<number> => reserve(singlePorts);

/** Returns `count` reserved ports. */
export const freePorts = (count: number): Promise<number[]> => Promise.all(Array.from({ length: count }, freePort));

/** Returns the first of 63 consecutive reserved ports. */
export const freePortBlock = (): Promise<number> => reserve(portBlocks);
