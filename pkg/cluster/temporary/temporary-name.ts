import { randomBytes } from 'node:crypto';

export function temporaryClusterName(): string {
  return `temporary-${randomBytes(4).toString('hex')}`;
}

export function isTemporaryName(name: string): boolean {
  return /^temporary-[\da-f]{8}$/.test(name);
}
