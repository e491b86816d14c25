import type { Pod } from '../../generated/types/core-v1.ts';
import { podKey, podUid } from '../contracts/labels.ts';

/** The static pods of the current manifests. Pods of removed manifests may still be terminating. */
export class ManifestPods {
  #byUid: ReadonlyMap<string, Pod> = new Map();
  #byKey: ReadonlyMap<string, Pod> = new Map();
  #areKnown: boolean;
  constructor({ hasDirectory }: { readonly hasDirectory: boolean }) {
    this.#areKnown = !hasDirectory;
  }

  /** Whether each manifest has been read at least once. Once true, other static pods are unwanted. */
  get areKnown(): boolean {
    return this.#areKnown;
  }

  /** `isComplete` means that every file has been read at least once. */
  set(found: readonly Pod[], isComplete: boolean): void {
    this.#areKnown ||= isComplete;
    this.#byUid = new Map(found.map((pod) => [podUid(pod), pod]));
    this.#byKey = new Map(found.map((pod) => [podKey(pod), pod]));
  }

  all(): readonly Pod[] {
    return [...this.#byUid.values()];
  }
  withUid(uid: string): Pod | undefined {
    return this.#byUid.get(uid);
  }
  withKey(key: string): Pod | undefined {
    return this.#byKey.get(key);
  }
}
