import type { BackendOptions } from '../../../modes/mode.ts';
import type { NamespaceDriver } from '../namespace-driver.ts';

export interface NamespacesOptions extends BackendOptions {
  readonly driver: NamespaceDriver;
}
