import { randomBytes, timingSafeEqual } from 'node:crypto';
import { encodeBase64, hashSync } from 'bcryptjs';
import { hashInWorker } from './bcrypt-worker.ts';

export const passwordBytesMax = 72;
const saltBytes = 16;
/** A version, a cost from 4 to 31, 22 characters of salt and 31 of checksum. */
const hashPattern = /^\$2[aby]\$(0[4-9]|[12]\d|3[01])\$([./A-Za-z0-9]{22})([./A-Za-z0-9]{31})$/;
/** This cost takes about 2 ms, which is less than starting a thread. */
const inlineCostMax = 4;

async function bcrypt(password: string, cost: number, salt: string): Promise<string> {
  // etcd writes version 2a. The versions give the same checksum.
  const setting = `$2a$${String(cost).padStart(2, '0')}$${salt}`;
  if (cost > inlineCostMax) return hashInWorker(password, setting);
  // Yield at every cost, so that callers see the same interleaving with other requests.
  await new Promise<void>((resolve) => {
    setImmediate(resolve);
  });
  return hashSync(password, setting);
}

/** Returns the bcrypt hash of a password. The default cost takes about 100 ms of CPU time, in a worker thread. */
export function hashPassword(password: string, cost: number): Promise<string> {
  return bcrypt(password, cost, encodeBase64(randomBytes(saltBytes), saltBytes));
}

/** Compares a password with a stored hash. Returns false for a malformed hash. */
export async function passwordMatches(password: string, hash: string): Promise<boolean> {
  const [, cost, salt, checksum] = hashPattern.exec(hash) ?? [];
  if (salt === undefined || checksum === undefined) return false;
  const computed = await bcrypt(password, Number(cost), salt);
  return timingSafeEqual(Buffer.from(computed.slice(-checksum.length)), Buffer.from(checksum));
}
