import manifest from '../../package.json' with { type: 'json' };

export const coxswainVersion: string = manifest.version;
