import { canCreateCgroups } from './cgroups.ts';
import { isInUserNamespace } from './user-namespace.ts';

/**
 * Detects the node's capabilities. They can differ between starts, so they are not flags that a saved cluster would
 * store.
 */
export function nodeCapabilities(): { readonly inUserNamespace: boolean; readonly hasCgroups: boolean } {
  const inUserNamespace = isInUserNamespace('self');
  return { inUserNamespace, hasCgroups: !inUserNamespace || canCreateCgroups() };
}
