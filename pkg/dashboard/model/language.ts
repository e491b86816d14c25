export const languages = ['en', 'ko'] as const;

export type Language = (typeof languages)[number];

/** What the page says, in each language. Names stand between backticks. */
export type Text = Readonly<Record<Language, string>>;

/** The same in each language: a name, a number, a message of the server. */
export const untranslated = (text: string): Text => ({ en: text, ko: text });
