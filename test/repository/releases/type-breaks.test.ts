import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { readPublicTypes } from './public-types.ts';
import type { PublicTypes } from './shapes.ts';
import { typeBreaks } from './type-breaks.ts';

const released = `
export interface Finding { reason: string; pod?: string; causes?: readonly Finding[] }
export interface Options { workers?: number; driver?: 'docker' | 'vagrant'; onLine?: (text: string) => void }
export interface Cluster { url: string; code: 'busy' | 'gone'; stop(force?: boolean): Promise<void> }
export class Clock { #now = 0; advance(ms: number): number { return this.#now + ms; } }
export function format(findings: readonly Finding[]): string { return ''; }
export declare function start(options: Options, clock?: Clock): Promise<Cluster>;
interface Report { steps: number; plans: { id: string }[] }
const print = (report: Report) => JSON.stringify(report);
`;

type Change = readonly [from: string, to: string];

const breaking: readonly (readonly [...Change, message: string])[] = [
  ['export function format', 'function format', 'library format is gone'],
  ['export interface Options', 'interface Options', 'library Options is gone'],
  ['export class Clock', 'export type { Clock }; class Clock', 'library Clock is gone'],
  ['reason: string;', 'reason: string; severity: string;', 'Finding.severity is new and required'],
  ['pod?: string', 'pod: string', 'Finding.pod is now required'],
  ['workers?: number;', '', 'Options.workers is gone'],
  ['workers?: number', 'workers?: string', 'Options.workers was number, and is string'],
  ["'docker' | 'vagrant'", "'docker'", "Options.driver can no longer be 'vagrant'"],
  ['(text: string) => void', '(text: number) => void', 'Options.onLine(1) was string, and is number'],
  ['findings: readonly Finding[]', 'findings: Finding[]', 'format(1) was ReadonlyArray, and is Array'],
  ['url: string;', '', 'Cluster.url is gone'],
  ['url: string', 'url?: string', 'Cluster.url can now be absent'],
  ['url: string', 'url: string | null', 'Cluster.url can now be null'],
  ["'busy' | 'gone'", "'busy' | 'deleted'", "Cluster.code can no longer be 'gone'"],
  ['force?: boolean', '', 'Cluster.stop(1) is gone'],
  ['(ms: number)', '(ms: number, step: number)', 'Clock.advance(2) is now required'],
  ['#now = 0;', '#now = 0; constructor(at: number) {}', 'typeof Clock(1) is now required'],
  ['Promise<Cluster>', 'Cluster', 'start() was Promise, and is an object'],
  ['steps: number', 'stepCount: number', 'report: Report.steps is gone'],
  ['{ id: string }', '{ id: number }', 'report: Report.plans[].id was string, and is number'],
];

const compatible: readonly Change[] = [
  ['reason: string;', 'reason: string; severity?: string;'],
  ['workers?: number', "workers?: number | 'auto'"],
  ['(text: string) => void', '(text: string, ms: number) => void'],
  ['url: string;', 'url: string; name: string;'],
  ["'busy' | 'gone'", "'busy' | 'gone' | 'full'"],
  ['force?: boolean', 'force?: boolean | { force: boolean }, signal?: object'],
  ['#now = 0;', '#now = 0; reset(): void {}'],
  ['export interface Cluster', 'export type Cluster = Running; interface Running'],
  ['plans: { id: string }[]', 'seconds: number; plans: readonly { id: string }[]'],
];

let all: PublicTypes;
const sourceOf = (from = '', to = ''): string => released.replace(from, to);
const sources = [released, ...[...breaking, ...compatible].map(([from, to]) => sourceOf(from, to))];

// One program has all variants, because the compiler needs a second to start.
beforeAll(() => {
  const root = temporaryDirectory('releases-');
  const compilerOptions = { strict: true, exactOptionalPropertyTypes: true, lib: ['es5'], target: 'es2022' };
  writeFileSync(path.join(root, 'tsconfig.json'), JSON.stringify({ compilerOptions }));
  sources.forEach((text, index) => writeFileSync(path.join(root, `${index}.ts`), text));
  all = readPublicTypes(root, {
    modules: Object.fromEntries(sources.map((_, index) => [`${index}:library`, `${index}.ts`])),
    json: Object.fromEntries(sources.map((_, index) => [`${index}:report`, [`${index}.ts`, 'print']])),
  });
});

function typesOf(source: string): PublicTypes {
  const prefix = `${sources.indexOf(source)}:`;
  const own = (group: PublicTypes['json']): PublicTypes['json'] =>
    Object.fromEntries(
      Object.entries(group).flatMap(([key, shape]) =>
        key.startsWith(prefix) ? [[key.slice(prefix.length), shape]] : [],
      ),
    );
  return { values: own(all.values), types: own(all.types), json: own(all.json), named: all.named };
}

test.each(breaking)('"%s" cannot become "%s"', (from, to, message) => {
  expect(typeBreaks(typesOf(released), typesOf(sourceOf(from, to)))).toEqual([message]);
});

test.each(compatible)('"%s" can become "%s"', (from, to) => {
  expect(released).toContain(from);
  expect(typeBreaks(typesOf(released), typesOf(sourceOf(from, to)))).toEqual([]);
});
