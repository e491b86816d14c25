import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';

/** A tmpfs directory for tests that create thousands of small files, where disk I/O would dominate. */
export const memoryDirectory = existsSync('/dev/shm') ? '/dev/shm' : tmpdir();
