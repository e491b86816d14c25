import type { CommonOptions } from 'esbuild';

export const fastObjectSpread: Pick<CommonOptions, 'supported'> & { readonly footer: { readonly js: string } };
