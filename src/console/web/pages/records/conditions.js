// The conditions of the search form.
import { button, field, h, when } from '../../lib/kit.js';
import { fieldListId, fieldOf } from './fields.js';

/** @import { Values } from '../../lib/kit.js' */
/** @import { Condition } from './settings.js' */

const conditionsMax = 32;
const operators = [['equals', '= equals'], ['not_equals', '≠ does not equal'], ['greater', '> greater than'],
  ['greater_or_equal', '≥ at least'], ['less', '< less than'], ['less_or_equal', '≤ at most'],
  ['contains', 'contains'], ['not_contains', 'does not contain'], ['starts_with', 'starts with'],
  ['exists', 'exists'], ['missing', 'is missing or null']];

/** @param {Values} values */
const idsOf = (values) => Object.keys(values).flatMap((name) => /^condition\d+(?=_field)/.exec(name) ?? []);

/** Skips empty rows. @param {Values} values @returns {Condition[]} */
export const readConditions = (values) => idsOf(values).flatMap((id) => {
  const name = values[`${id}_field`].trim();
  const value = values[`${id}_value`] ?? '';
  if (!name && value) throw new Error(`The condition with the value ${value} has no field.`);
  const options = { operator: values[`${id}_operator`], value, ignore_case: Boolean(values[`${id}_case`]) };
  return name ? [{ field: fieldOf(name), ...options }] : [];
});

/** @param {string} id @param {Partial<Condition>} condition @param {() => void} onRemove */
function conditionRow(id, condition, onRemove) {
  /** @type {HTMLElement} */
  const element = h('div', { class: 'toolbar record-condition', role: 'group', 'aria-label': 'Condition' },
    field({
      name: `${id}_field`, label: 'Field', value: condition.field, placeholder: 'Choose or type, such as value.amount',
      attributes: { list: fieldListId },
    }),
    field({ name: `${id}_operator`, label: 'Operator', options: operators, value: condition.operator }),
    when((values) => !['exists', 'missing'].includes(values[`${id}_operator`]),
      field({ name: `${id}_value`, label: 'Value', value: condition.value, placeholder: 'Text, number or time' }),
      field({ name: `${id}_case`, label: 'Ignore case', type: 'checkbox', value: condition.ignore_case })),
    button('Remove condition', () => {
      element.remove();
      onRemove();
    }, { icon: 'trash', iconOnly: true }));
  return element;
}

/** @param {Condition[]} conditions @param {string} match @param {() => void} submit */
export function conditionFields(conditions, match, submit) {
  const list = h('div', { class: 'stack record-conditions' });
  let lastId = 0;
  const changed = () => list.dispatchEvent(new Event('input', { bubbles: true }));
  /** @param {Partial<Condition>} condition */
  const append = (condition) => list.appendChild(conditionRow(`condition${++lastId}`, condition, () => {
    changed();
    add.focus();
    submit();
  }));
  /** @type {HTMLElement} */
  const add = button('Add condition', () => {
    if (list.childElementCount >= conditionsMax) throw new Error(`A search can have ${conditionsMax} conditions.`);
    append({}).querySelector('input')?.focus();
    changed();
  }, { icon: 'plus' });
  conditions.forEach(append);
  const matchField = when((values) => idsOf(values).length > 1, field({
    name: 'match', label: 'Match', hideLabel: true, value: match, attributes: { onchange: submit },
    options: [['all', 'All conditions'], ['any', 'Any condition']],
  }));
  return { fields: [list, matchField], add };
}
