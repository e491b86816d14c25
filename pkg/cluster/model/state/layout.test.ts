import path from 'node:path';
import { temporaryName } from '../../../base/files/replace-file.ts';
import { forwarderFiles, isTransient, stateFiles } from './layout.ts';

test.each([...Object.values(stateFiles), ...Object.values(forwarderFiles)].map(({ name }) => name))(
  'the temporary file that a power cut leaves of %s is removed with the nodes',
  (name) => expect(isTransient(path.basename(temporaryName(name)))).toBe(true),
);
