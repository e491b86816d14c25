export const languages = ['en', 'ko'] as const;

export type Language = (typeof languages)[number];

/** A UI string in every language. Backticks mark object names. */
export type Text = Readonly<Record<Language, string>>;

/** Wraps text that is not translated, such as a name or a server message. */
export const untranslated = (text: string): Text => ({ en: text, ko: text });
