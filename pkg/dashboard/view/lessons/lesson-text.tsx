import type { ComponentChildren } from 'preact';

/** Text whose names and commands stand between backticks. */
export const lessonText = (text: string): ComponentChildren =>
  text.split('`').map((part, place) => (place % 2 === 1 ? <code key={place}>{part}</code> : part));
