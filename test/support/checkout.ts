import path from 'node:path';

export const repository = path.resolve(import.meta.dirname, '../..');
export const cli = path.join(repository, 'dist/coxswain/start.cjs');
