// Collects over the steps of a search which conditions could not be compared with any record.

export class TestedConditions {
  /** @type {Map<string, boolean>} */
  #compared = new Map();

  /** @param {{ tested_conditions: { condition: string, compared: boolean }[] }} step */
  add(step) {
    for (const { condition, compared } of step.tested_conditions) {
      this.#compared.set(condition, compared || Boolean(this.#compared.get(condition)));
    }
  }

  /** A negation that matches every record, probably because its field is misspelled. */
  get vacuousNegation() {
    return [...this.#compared].find(([text, compared]) => !compared && / (!=|not_contains)( |$)/.test(text))?.[0];
  }

  /** @returns {string[]} */
  get warnings() {
    return [...this.#compared].filter(([, compared]) => !compared).map(([condition]) => (
      `No tested record has a comparable value for the condition "${condition}". Check the field's name and type.`));
  }
}
