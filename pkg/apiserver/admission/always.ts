import type { AdmissionPlugin } from '../contracts/admission-plugin.ts';
import { forbid } from './plugin.ts';

/** Admits every request. */
export const alwaysAdmit: AdmissionPlugin = { name: 'AlwaysAdmit', handles: () => false };

/** Rejects every write and every connection. */
export const alwaysDeny: AdmissionPlugin = {
  name: 'AlwaysDeny',
  handles: () => true,
  mutate: (attributes) => Promise.reject(forbid(attributes, 'admission control is denying all modifications')),
  validate: (attributes) => Promise.reject(forbid(attributes, 'admission control is denying all modifications')),
};

/**
 * Plugins that are on by default in upstream but have no effect there either: each checks kinds or fields of an alpha
 * API (PodGroups, Workloads) whose feature gate is off. They are listed so that the flags accept their names.
 */
export const inactivePlugins: readonly AdmissionPlugin[] = [
  'PodGroupProtection',
  'PodGroupWorkloadExists',
  'JobValidation',
].map((name) => ({ name, handles: () => false }));
