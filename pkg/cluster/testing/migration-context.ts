import type { MigrationContext } from '../migrations/migration.ts';
import { quietHost } from './fake-backend.ts';

/** Returns what one migration needs in order to run on its own. */
export function migrationContext(stateDirectory: string): MigrationContext {
  const openBackend = (): Promise<never> => Promise.reject(new Error('this migration needs no back end'));
  return { ...quietHost(openBackend), stateDirectory, spec: undefined, requested: {}, openBackend };
}
