import path from 'node:path';

export const repository = path.resolve(__dirname, '../..');
export const cli = path.join(repository, 'dist/coxswain/start.cjs');
