import type pretty from 'pino-pretty';

export function loadPinoPretty(): typeof pretty;
