import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';

/** For tests that create thousands of small files, which takes a disk longer than everything else that they do. */
export const memoryDirectory = existsSync('/dev/shm') ? '/dev/shm' : tmpdir();
