import { getHeapSpaceStatistics, getHeapStatistics } from 'node:v8';
import { SystemClock } from '../clock.ts';
import { collectGarbage } from './heap.ts';
import type { Logger } from '../log.ts';
import { processMemoryLimits } from './memory-limits.ts';
import { MemoryPressure } from './memory-pressure.ts';

/** Returns the memory pressure of this process, from its heap limit and the memory that is available to it. */
export function processMemoryPressure(logger: Logger): MemoryPressure {
  const { heapBytes, availableBytes } = processMemoryLimits();
  const bufferBytes = (): number => getHeapStatistics().external_memory;
  const usage = (): number => {
    let oldBytes = 0;
    for (const { space_name: name, space_used_size: bytes } of getHeapSpaceStatistics())
      if (!name.startsWith('new_')) oldBytes += bytes;
    // The resident size is not used, because the allocator may keep freed memory indefinitely.
    return Math.max(oldBytes / heapBytes, (oldBytes + bufferBytes()) / (availableBytes * objectShare));
  };
  const collect = (): void => {
    collectGarbage();
    // V8 frees buffers in the background, and counts them until the next collection starts.
    if (bufferBytes() > availableBytes / 10) collectGarbage();
  };
  return new MemoryPressure({ usage, collect }, new SystemClock(), logger);
}

/** The share of the available memory for objects and buffers. The rest is for code, stacks and fragmentation. */
const objectShare = 0.75;
