import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { CriError } from '../../cri/client/cri-error.ts';
import type { CsiDriver } from '../volumes/csi/csi-driver.ts';

export type CsiMethod = 'stage' | 'unstage' | 'publish' | 'unpublish';
/** A call that times out takes effect. One that is unavailable or refused does not, and only a refusal is final. */
export type CsiOutcome = 'ok' | 'timeout' | 'unavailable' | 'refused';

const errorCodes = { timeout: 'deadline', unavailable: 'unavailable', refused: 'failed' } as const;

/** A node plugin that records every call that the CSI specification forbids. */
export class ModelCsiDriver implements CsiDriver {
  /** Volume handles by their mount points. */
  readonly staged = new Map<string, string>();
  readonly published = new Map<string, string>();
  readonly calls: string[] = [];
  readonly violations: string[] = [];
  /** The handles that have a call in progress. */
  readonly busy = new Set<string>();
  answer: (method: CsiMethod, handle: string) => CsiOutcome | Promise<CsiOutcome> = () => 'ok';
  /** The handles whose staging the kubelet has seen succeed, and has not begun to reverse. */
  readonly #confirmed = new Set<string>();

  info: CsiDriver['info'] = async () => ({ node_id: 'w1' });
  capabilities: CsiDriver['capabilities'] = async () => new Set(['STAGE_UNSTAGE_VOLUME'] as const);
  expand: CsiDriver['expand'] = () => Promise.reject(new CriError('unimplemented', 'no such capability'));
  stats: CsiDriver['stats'] = () => Promise.reject(new CriError('unimplemented', 'no such capability'));
  close: CsiDriver['close'] = () => undefined;

  stage: CsiDriver['stage'] = async ({ volume_id: handle = '', staging_target_path: directory = '' }) => {
    await this.#call('stage', handle, this.staged.has(directory), () => {
      if (!existsSync(directory)) this.violations.push(`${handle} has no staging directory`);
      this.staged.set(directory, handle);
    });
    this.#confirmed.add(handle);
  };

  unstage: CsiDriver['unstage'] = async (handle, directory) => {
    if ([...this.published.values()].includes(handle)) this.violations.push(`${handle} is unstaged while published`);
    this.#confirmed.delete(handle);
    await this.#call('unstage', handle, false, () => this.staged.delete(directory));
  };

  publish: CsiDriver['publish'] = async ({ volume_id: handle = '', target_path: target = '', ...request }) => {
    if (request.staging_target_path !== undefined && !this.#confirmed.has(handle)) {
      this.violations.push(`${handle} is published before it is staged`);
    }
    await this.#call('publish', handle, this.published.has(target), () => {
      if (!existsSync(path.dirname(target))) this.violations.push(`${target} has no parent directory`);
      if (request.volume_capability?.block === undefined) mkdirSync(target, { recursive: true });
      else writeFileSync(target, '');
      this.published.set(target, handle);
    });
  };

  unpublish: CsiDriver['unpublish'] = async (handle, target) => {
    await this.#call('unpublish', handle, false, () => {
      rmSync(target, { recursive: true, force: true });
      this.published.delete(target);
    });
  };

  mountsBelow(directory: string): readonly string[] {
    return [...this.staged.keys(), ...this.published.keys()].filter((point) => `${point}/`.startsWith(`${directory}/`));
  }

  async #call(method: CsiMethod, handle: string, isMounted: boolean, takeEffect: () => void): Promise<void> {
    if (this.busy.has(handle)) this.violations.push(`${method} overlaps another call for ${handle}`);
    this.calls.push(`${method} ${handle}`);
    this.busy.add(handle);
    const outcome = await this.answer(method, handle);
    this.busy.delete(handle);
    // Calls are idempotent, so a driver does not refuse what it has already done.
    if (outcome === 'refused' && isMounted) return;
    if (outcome === 'ok' || outcome === 'timeout') takeEffect();
    if (outcome !== 'ok') throw new CriError(errorCodes[outcome], outcome);
  }
}
