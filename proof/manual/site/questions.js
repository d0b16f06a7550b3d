"use strict";
// Lets a reader type a whole question. The theme searches for each word as a prefix, without the steps that it applies to the pages. So "I"
// would match every word with that initial, "retries" would miss "retry", and "-v" would exclude pages. This listener runs before the
// theme's own, and gives the query the same steps as the pages.
addEventListener("message", ({ data: message }) => {
  if (typeof message.data === "string") {
    const words = message.data.toLowerCase().split(lunr.tokenizer.separator).filter(Boolean);
    const keywords = words.filter((word) => lunr.stopWordFilter(word));
    message.data = (keywords.length > 0 ? keywords : words).map((word) => lunr.stemmer(new lunr.Token(word))).join(" ");
  }
});
