import { readFileSync } from 'node:fs';
import path from 'node:path';
import { attempt } from '../../../pkg/base/errors.ts';
import { replaceFileSync } from '../../../pkg/base/files/replace-file.ts';
import type { StageResult } from './results.ts';
import type { Stage } from './stage.ts';
import { treeHash } from './tree-hash.ts';

/** These variables select a part of a stage's tests, other inputs, or another program to test. */
const selectingVariables = new RegExp(
  [
    '^(ONLY|SEEDS?|SAMPLE|SHUFFLE|FULL_SWEEPS|UPDATE|FAULTS|CASES|EDITS|MINUTES|COST|RECORDED|RESUME)$',
    '^(ENGINE|CRI_RUNTIMES|KUBERNETES_VERSION|CONTROL_PLANES|KEEP_CLUSTER|CLIENTS_SERVER)$',
    '^(REPLAY_.*|(KUBE|ETCD).*_BIN)$',
  ].join('|'),
);

interface StoredRecord {
  readonly inputs: string;
  readonly result: StageResult;
}

/** Keeps the last result of each stage. It counts only for the same tree, Node.js, arguments and selecting variables. */
export class StageRecords {
  readonly #checkout: string;
  readonly #directory: string;
  readonly #tree: string | undefined;
  constructor(checkout: string, directory: string) {
    this.#checkout = checkout;
    this.#directory = directory;
    this.#tree = treeHash(checkout);
  }

  #file({ name }: Stage): string {
    return path.join(this.#directory, `${name}.record.json`);
  }

  #inputs({ command }: Stage): string {
    const names = Object.keys(process.env).filter((name) => selectingVariables.test(name));
    const variables = names.sort().map((name) => `${name}=${process.env[name]}`);
    return JSON.stringify([this.#tree, process.version, command.slice(1), variables]);
  }

  read(stage: Stage): StageResult | undefined {
    const record = attempt(() => JSON.parse(readFileSync(this.#file(stage), 'utf8')) as StoredRecord);
    return record?.inputs === this.#inputs(stage) ? { ...record.result, stage, isReused: true } : undefined;
  }

  /** Does nothing if the tree has changed during this run. */
  write(stage: Stage, result: StageResult): void {
    if (this.#tree !== undefined && treeHash(this.#checkout) === this.#tree) {
      const record: StoredRecord = { inputs: this.#inputs(stage), result: { ...result, stage: { name: stage.name } } };
      replaceFileSync(this.#file(stage), JSON.stringify(record));
    }
  }
}
