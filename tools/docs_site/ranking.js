// The long tables of the reference contain nearly every word, so they would outrank the page about a task.
/** @typedef {{ ref: string, score: number }} Hit */
(() => {
  const { elasticlunr, search: site } = /** @type {any} */ (window);
  const { search } = elasticlunr.Index.prototype;
  /** @param {Hit} hit */
  const scoreOf = ({ ref, score }) => (site.doc_urls[ref].startsWith('reference/') ? score / 5 : score);
  /** @param {unknown[]} query */
  elasticlunr.Index.prototype.search = function rankedSearch(...query) {
    /** @type {Hit[]} */
    const hits = search.apply(this, query);
    return hits.sort((a, b) => scoreOf(b) - scoreOf(a));
  };
})();
