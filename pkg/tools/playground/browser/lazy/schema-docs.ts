import { schemaDocs } from '../../../../generated/schema-docs.ts';

Object.assign(globalThis, { schemaDocs });
