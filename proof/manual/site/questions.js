"use strict";
// Lets a reader type a whole question. The theme searches for each word as a prefix, so "I" would match every word with that initial, "job"
// would prefer a page with many classes named Job…, and "retries" would miss "retry". This listener runs before the theme's own.
{
  let knownStems;

  const adjustIndex = () => {
    const build = lunr.Builder.prototype.build;
    lunr.Builder.prototype.build = function () {
      knownStems = this.invertedIndex;
      this.searchPipeline.reset(); // toQuery stems the words, and a second pass would shorten them further.
      this.b(0.5); // Weighs a match by the length of its section, or the longest tables would match every question best.
      return build.call(this);
    };
  };

  // The theme takes a word with a weight, such as "job^1", as a whole word. An unknown word may be incomplete, so it stays a prefix.
  const toQuery = (question) =>
    question
      .toLowerCase()
      .split(lunr.tokenizer.separator)
      .filter((word) => lunr.stopWordFilter(word))
      .map((word) => lunr.stemmer(new lunr.Token(word)).toString())
      .map((stem) => (stem in knownStems ? `${stem}^1` : stem))
      .join(" ");

  addEventListener("message", ({ data: message }) => {
    if (typeof message.data === "string") {
      message.data = toQuery(message.data);
    } else {
      adjustIndex();
    }
  });
}
