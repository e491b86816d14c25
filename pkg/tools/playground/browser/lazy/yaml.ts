import * as yaml from 'yaml';

Object.assign(globalThis, { yaml });
