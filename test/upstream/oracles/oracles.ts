import * as api from './api/answers.ts';
import * as apply from './apply/answers.ts';
import * as cel from './cel/answers.ts';
import * as kind from './kind/answers.ts';
import type { Oracle } from './oracle.ts';
import * as x509 from './x509/answers.ts';
import * as yaml from './yaml/answers.ts';

/** By the directory of the Go program. */
export const oracles: Readonly<Record<string, Oracle>> = { api, apply, cel, kind, x509, yaml };
