import type { Target } from './target.ts';
import { apiServer } from './targets/api-server.ts';
import { cel, columnPath, goTemplate, kubectlPath } from './targets/expressions.ts';
import { corefile, tar, wal } from './targets/files.ts';
import { json, protobuf, yaml } from './targets/objects.ts';
import { hpack, http2Client, http2Server, spdy } from './targets/protocols.ts';

export interface TargetRow {
  readonly open: () => Target | Promise<Target>;
  /** The number of inputs in one round, chosen so that a round of all targets takes about a minute. */
  readonly inputs: number;
}

export const targets: Readonly<Record<string, TargetRow>> = {
  json: { open: json, inputs: 20_000 },
  yaml: { open: yaml, inputs: 4000 },
  protobuf: { open: protobuf, inputs: 20_000 },
  'api-server': { open: apiServer, inputs: 5000 },
  cel: { open: cel, inputs: 15_000 },
  'column-path': { open: columnPath, inputs: 20_000 },
  'kubectl-path': { open: kubectlPath, inputs: 20_000 },
  'go-template': { open: goTemplate, inputs: 20_000 },
  hpack: { open: hpack, inputs: 30_000 },
  'http2-server': { open: http2Server, inputs: 10_000 },
  'http2-client': { open: http2Client, inputs: 10_000 },
  spdy: { open: spdy, inputs: 5000 },
  tar: { open: tar, inputs: 3000 },
  corefile: { open: corefile, inputs: 20_000 },
  wal: { open: wal, inputs: 20_000 },
};
