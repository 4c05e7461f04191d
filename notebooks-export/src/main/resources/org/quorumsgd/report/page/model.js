/*
 * The section of a run's page about the model that it delivered, drawn from summary.json and evaluation.json.
 * Names of classes and columns, and their values, enter the page as text nodes only.
 */
'use strict';

const DeliveredModel = (() => {
  const {el, svg, format} = Quorum;
  const [WIDTH, HEIGHT, LEFT, RIGHT, TOP, BOTTOM] = [420, 290, 62, 14, 10, 44];
  /** With more classes, a list of the most frequent mistakes replaces the confusion matrix. */
  const LARGEST_MATRIX = 40;
  const SHOWN_COLUMNS = 12;
  const SHOWN_MISTAKES = 12;

  const count = value => value.toLocaleString('en');
  const percent = share => `${+(100 * share).toFixed(1)}%`;
  const number = (value, digits = 4) => (Math.abs(value) >= 10 ** (digits - 1) && Math.abs(value) < 1e12 ? count(Math.round(value)) : format(value, digits));
  const figure = (name, title, note, ...content) =>
    el('figure', {'data-figure': name}, el('figcaption', null, el('span', null, title, ' ', el('small', null, note))), ...content);
  const footnote = text => el('p', {class: 'note'}, text);

  // ---- Plots

  /** Round values between two limits, about five of them. */
  function ticks([low, high]) {
    const power = 10 ** Math.floor(Math.log10((high - low) / 5));
    const step = [1, 2, 5, 10].map(factor => factor * power).find(size => (high - low) / size <= 6);
    const first = Math.ceil(low / step - 1e-9);
    return Array.from({length: Math.floor(high / step + 1e-9) - first + 1}, (_, at) => +((first + at) * step).toPrecision(12));
  }

  function tickText(value) {
    const [size, suffix] = [[1e9, 'G'], [1e6, 'M'], [1e3, 'k']].find(([each]) => Math.abs(value) >= 10 * each) ?? [1, ''];
    return format(value / size, 6) + suffix;
  }

  /** Axes with a grid; marks(x, y) returns what is drawn on them, given the functions from values to coordinates. */
  function plot(xLabel, xRange, yLabel, yRange, marks, xTicks = range => ticks(range).map(at => [at, tickText(at)])) {
    if (![xRange, yRange].every(([low, high]) => Number.isFinite(high - low) && high > low)) return footnote('The values do not vary.');
    const x = value => LEFT + (value - xRange[0]) / (xRange[1] - xRange[0]) * (WIDTH - LEFT - RIGHT);
    const y = value => HEIGHT - BOTTOM - (value - yRange[0]) / (yRange[1] - yRange[0]) * (HEIGHT - TOP - BOTTOM);
    return svg('svg', {class: 'plot', viewBox: `0 0 ${WIDTH} ${HEIGHT}`, role: 'img', 'aria-label': `${yLabel} against ${xLabel}`},
      ...xTicks(xRange).flatMap(([at, text]) => [svg('path', {class: 'grid', d: `M${x(at)} ${TOP}V${HEIGHT - BOTTOM}`}),
        svg('text', {x: x(at), y: HEIGHT - BOTTOM + 16, 'text-anchor': 'middle'}, text)]),
      ...ticks(yRange).flatMap(at => [svg('path', {class: 'grid', d: `M${LEFT} ${y(at)}H${WIDTH - RIGHT}`}),
        svg('text', {x: LEFT - 6, y: y(at) + 4, 'text-anchor': 'end'}, tickText(at))]),
      svg('text', {x: (LEFT + WIDTH - RIGHT) / 2, y: HEIGHT - 6, 'text-anchor': 'middle'}, xLabel),
      svg('text', {transform: `translate(12 ${(TOP + HEIGHT - BOTTOM) / 2}) rotate(-90)`, 'text-anchor': 'middle'}, yLabel),
      ...marks(x, y));
  }

  const diagonal = (x, y, [low, high]) => svg('path', {class: 'reference', d: `M${x(low)} ${y(low)}L${x(high)} ${y(high)}`});
  const path = points => 'M' + points.map(point => point.join(' ')).join('L');

  // ---- Figures

  function metrics({metrics: rows, classes}) {
    const cell = (value, kind) => el('td', {class: kind}, classes.length && Number.isFinite(value) ? value.toFixed(4) : number(value));
    const name = row => el('td', {class: 'text'}, row.name, ' ',
      el('abbr', {title: `${row.higher_is_better ? 'Higher' : 'Lower'} is better`}, row.higher_is_better ? '↑' : '↓'));
    const beats = row => (row.higher_is_better ? row.model > row.baseline : row.model < row.baseline);
    return figure('metrics', 'Metrics', null,
      el('table', {class: 'rows'},
        el('thead', null, el('tr', null, ...['metric', 'model', 'baseline'].map((text, at) => el('th', {scope: 'col', class: at ? null : 'text'}, text)))),
        el('tbody', null, ...rows.map(row => el('tr', null, name(row), cell(row.model, beats(row) ? 'own' : 'own failure'),
          cell(row.name.startsWith('R²') && Math.abs(row.baseline) < 1e-9 ? 0 : row.baseline))))),
      footnote(`The baseline is a constant prediction: ${classes.length ? 'the class frequencies' : 'the mean label'} of these examples. `
        + 'An arrow shows which direction is better.'));
  }

  function confusion({classes, confusion: cells}) {
    if (classes.length > LARGEST_MATRIX) return mistakes(classes, cells);
    const counts = classes.map(() => classes.map(() => 0));
    cells.forEach(cell => (counts[cell.actual][cell.predicted] = cell.count));
    const dense = classes.length > 8;
    const name = (text, scope) => el('th', {scope, title: text}, el('span', null, text));
    const row = (actual, at) => {
      const total = counts[at].reduce((sum, value) => sum + value, 0);
      return el('tr', null, name(actual, 'row'), ...counts[at].map((value, column) => el('td', {
        class: [column === at ? 'right' : 'wrong', value ? '' : 'none'].join(' ').trim(), style: `--share: ${total ? Math.sqrt(value / total) : 0}`,
        title: `${count(value)} of ${count(total)} examples of ${actual} were predicted as ${classes[column]}`,
      }, dense && !value ? '' : count(value), classes.length <= 4 && total ? el('small', null, percent(value / total)) : null)));
    };
    const upright = classes.length > 4 && classes.some(text => text.length > (dense ? 3 : 5));
    const drawn = figure('confusion', 'Confusion matrix', 'actual ↓, predicted →',
      el('div', {class: 'scroll', tabindex: 0, role: 'region', 'aria-label': 'Confusion matrix'},
        el('table', {class: `confusion${dense ? ' dense' : ''}${upright ? ' upright' : ''}`, style: `--classes: ${classes.length}`},
          el('thead', null, el('tr', null, el('td'), ...classes.map(text => name(text, 'col')))), el('tbody', null, ...classes.map(row)))));
    drawn.classList.toggle('wide', classes.length > 12);
    return drawn;
  }

  function mistakes(classes, cells) {
    return figure('confusion', 'Most frequent mistakes', `among ${count(classes.length)} classes`, el('table', {class: 'rows'},
      el('thead', null, el('tr', null, ...['actual', 'predicted', 'examples'].map((name, at) => el('th', {scope: 'col', class: at < 2 ? 'text' : null}, name)))),
      el('tbody', null, ...cells.filter(cell => cell.actual !== cell.predicted).slice(0, SHOWN_MISTAKES).map(cell => el('tr', null,
        el('td', {class: 'text'}, classes[cell.actual]), el('td', {class: 'text'}, classes[cell.predicted]), el('td', null, count(cell.count)))))));
  }

  function roc({classes, positive_class: positive, roc: curve}) {
    if (!curve.length) return null;
    return figure('roc', 'ROC curve', classes.length === 2 ? `positive class: ${positive ?? classes[1]}` : 'each class against the rest, pooled',
      plot('false positive rate', [0, 1], 'true positive rate', [0, 1], (x, y) => {
        const points = curve.map(point => [x(point.false_positive_rate), y(point.true_positive_rate)]);
        return [svg('path', {class: 'band', d: path([...points, [x(1), y(0)]])}), diagonal(x, y, [0, 1]), svg('path', {class: 'curve', d: path(points)}),
          ...curve.map((point, at) => svg('circle', {class: 'hover', cx: points[at][0], cy: points[at][1], r: 4}, svg('title', null,
            `Threshold ${format(point.threshold, 3)}: true positive rate ${percent(point.true_positive_rate)}, false positive rate ${percent(point.false_positive_rate)}`)))];
      }));
  }

  function calibration({classes, positive_class: positive, calibration: all}) {
    const bins = all.filter(bin => [bin.predicted, bin.observed, bin.deviation].every(Number.isFinite));
    if (!bins.length) return null;
    const ends = bins.flatMap(bin => [bin.predicted, bin.observed - bin.deviation, bin.observed + bin.deviation]);
    const [low, high] = [Math.min(...ends), Math.max(...ends)];
    const range = classes.length ? [low > 0.5 ? 0.5 : 0, high < 0.5 ? 1.1 * high : 1] : [low - (high - low) / 20, high + (high - low) / 20];
    const inside = value => Math.max(range[0], Math.min(range[1], value));
    const [title, note, xLabel, yLabel] = !classes.length ? ['Actual against predicted', 'mean ± SD', 'predicted', 'actual']
      : classes.length === 2 ? ['Calibration', `probability of ${positive ?? classes[1]}`, 'predicted probability', 'observed frequency']
        : ['Calibration', 'of the most probable class', 'predicted probability', 'observed accuracy'];
    return figure('calibration', title, note, plot(xLabel, range, yLabel, range, (x, y) => {
      const edge = sign => bins.map(bin => [x(bin.predicted), y(inside(bin.observed + sign * bin.deviation))]);
      return [svg('path', {class: 'band', d: path([...edge(1), ...edge(-1).reverse()])}), diagonal(x, y, range), svg('path', {class: 'curve', d: path(edge(0))}),
        ...bins.map(bin => svg('circle', {cx: x(bin.predicted), cy: y(bin.observed), r: 3.5},
          svg('title', null, `${count(bin.count)} examples: predicted ${number(bin.predicted)}, observed ${number(bin.observed)}`)))];
    }));
  }

  function residuals({residuals: bins}) {
    if (!bins.length) return null;
    const text = (bin, at) => (at === 0 ? `below ${number(bin.to)}` : at === bins.length - 1 ? `above ${number(bin.from)}` : `from ${number(bin.from)} to ${number(bin.to)}`);
    return figure('residuals', 'Residuals', 'outer bars include the tails',
      plot('actual − predicted', [bins[0].from, bins.at(-1).to], 'examples', [0, Math.max(4, 1.05 * Math.max(...bins.map(bin => bin.count)))], (x, y) => [
        ...bins.map((bin, at) => svg('rect', {x: x(bin.from) + 0.5, width: x(bin.to) - x(bin.from) - 1, y: y(bin.count), height: y(0) - y(bin.count)},
          svg('title', null, `${count(bin.count)} examples ${text(bin, at)}`))),
        svg('path', {class: 'reference', d: `M${x(0)} ${TOP}V${y(0)}`})]));
  }

  function overTime({over_time: measured}) {
    const periods = measured?.periods.filter(period => Number.isFinite(period.value) && Number.isFinite(period.standard_error));
    if (!(periods?.length > 1)) return null;
    const {name, dates} = measured.column;
    const [first, last] = [Math.min(...periods.map(period => period.from)), Math.max(...periods.map(period => period.to))];
    const margin = (last - first) / 12;
    const text = time => (dates ? new Date(Math.round(time * 864e5)).toISOString().slice(0, last - first < 4 ? 16 : 10).replace('T', ' ') : String(+time.toPrecision(12)));
    const splits = [...new Set(periods.map(period => period.split))];
    const marks = (x, y) => splits.map(split => {
      const own = periods.filter(period => period.split === split);
      const edge = sign => own.map(period => [x((period.from + period.to) / 2), y(Math.max(0, period.value + sign * period.standard_error))]);
      return svg('g', {class: split}, svg('path', {class: 'band', d: path([...edge(1), ...edge(-1).reverse()])}), svg('path', {class: 'curve', d: path(edge(0))}),
        ...edge(0).map(([cx, cy], at) => svg('circle', {cx, cy, r: 3.5},
          svg('title', null, `${count(own[at].examples)} ${split} examples from ${text(own[at].from)} to ${text(own[at].to)}: ${number(own[at].value)}`))));
    });
    const room = time => Math.min(time - first, last - time);
    const middle = periods.map(period => period.from).reduce((a, b) => (room(b) > room(a) ? b : a));
    const shown = room(middle) > (last - first) / 3 ? [first, middle, last] : [first, last];
    return figure('over-time', 'Loss over time', '± standard error',
      plot(name, [first - margin, last + 2 * margin], measured.metric, [0, 1.1 * Math.max(...periods.map(period => period.value + period.standard_error))],
        marks, () => shown.map(at => [at, text(at)])),
      footnote(`${splits.length > 1 ? 'Grey points are validation rows, and coloured points are test rows.' : `The points are ${splits[0]} rows.`} `
        + 'If the loss rises, the model ages and needs retraining.'));
  }

  function importance({importance: measured, classes}, members) {
    const columns = measured?.columns.filter(column => Number.isFinite(column.increase) && Number.isFinite(column.standard_error));
    if (!columns?.length) return null;
    const longest = Math.max(...columns.map(column => column.increase + column.standard_error)) || 1;
    const share = value => `${100 * Math.max(0, value) / longest}%`;
    const decimals = Math.min(8, Math.max(0, 2 - Math.floor(Math.log10(Math.abs(longest)))));
    const fixed = value => (+value.toFixed(decimals) + 0).toLocaleString('en', {minimumFractionDigits: decimals});
    const bars = some => el('div', {class: 'bars'}, ...some.flatMap(({name, increase, standard_error: error}) => [
      el('span', {class: 'name', title: name}, name),
      el('span', {class: 'bar', title: `${format(increase, 3)} ± ${format(error, 2)}`}, el('i', {style: `width: ${share(increase)}`}),
        el('b', {style: `left: ${share(increase - error)}; right: calc(100% - ${share(increase + error)})`})),
      el('span', null, fixed(increase))]));
    // A large confusion matrix beside the bars leaves room for more of them.
    const shown = classes.length > LARGEST_MATRIX ? SHOWN_COLUMNS : Math.max(SHOWN_COLUMNS, classes.length - 6);
    const rest = columns.length > shown + 2 ? columns.slice(shown) : [];
    return figure('importance', 'Permutation importance', `increase in ${measured.metric}`, bars(columns.slice(0, columns.length - rest.length)),
      rest.length ? el('details', null, el('summary', null, `${rest.length} more columns`), bars(rest)) : null,
      footnote(`Each column was shuffled in turn among ${count(measured.examples)} examples`
        + `${measured.members < members ? `, using ${measured.members} of the ${members} networks to save time` : ''}. The lines show one standard error.`));
  }

  function segments({effects}) {
    const rows = effects.worst_segments;
    const titles = ['column', 'values', 'examples', effects.metric, 'against all'];
    return figure('segments', 'Worst segments', `${effects.metric} of all: ${number(effects.overall, 3)}`,
      rows.length ? el('div', {class: 'scroll', tabindex: 0, role: 'region', 'aria-label': 'Worst segments'}, el('table', {class: 'rows'},
        el('thead', null, el('tr', null, ...titles.map((text, at) => el('th', {scope: 'col', class: at < 2 ? 'text' : null}, text)))),
        el('tbody', null, ...rows.map(row => el('tr', null, el('td', {class: 'text'}, row.column), el('td', {class: 'text'}, row.values),
          el('td', null, count(row.examples)), el('td', null, `${number(row.value, 3)} ± ${number(row.standard_error, 2)}`),
          el('td', {class: 'own'}, `${(row.value / effects.overall).toFixed(1)} ×`)))))) : null,
      footnote(`${rows.length ? 'These segments are' : 'No segment is'} more than two standard errors worse than all ${count(effects.examples)} sampled examples.`));
  }

  function dependenceCurve({column, kind, points}, yLabel, yRange) {
    const known = points.filter(point => point.position != null);
    const [first, last] = [known[0], known.at(-1)];
    const margin = (last.position - first.position) / (kind === 'date' ? 5 : 25);
    const ends = kind === 'date' || margin < 1e-4 * Math.abs(last.position) ? () => [first, last].map(point => [point.position, point.value]) : undefined;
    return [plot(column, [first.position - margin, last.position + margin], yLabel, yRange, (x, y) => [
      svg('path', {class: 'curve', d: path(known.map(point => [x(point.position), y(point.prediction)]))}),
      ...known.map(point => svg('circle', {cx: x(point.position), cy: y(point.prediction), r: 3.5}, svg('title', null, `${point.value}: ${number(point.prediction)}`)))], ends),
    ...points.filter(point => point.position == null).map(point => footnote(`If missing (${percent(point.share)} of the examples): ${number(point.prediction, 3)}`))];
  }

  function dependenceDots({points}, [low, high]) {
    const decimals = Math.min(8, Math.max(0, 2 - Math.floor(Math.log10(high - low))));
    const isCode = points.every(point => /^(-?[\d.]+|\(.*\))$/.test(point.value));
    const order = point => (!isCode ? -point.prediction : Number.isNaN(+point.value) ? Number.MAX_VALUE : +point.value);
    return [el('div', {class: 'bars'}, ...[...points].sort((a, b) => order(a) - order(b)).flatMap(point => [
      el('span', {class: 'name', title: point.value}, point.value),
      el('span', {class: 'dot', title: `${percent(point.share)} of the examples`}, el('i', {style: `left: ${100 * (point.prediction - low) / (high - low)}%`})),
      el('span', null, point.prediction.toLocaleString('en', {minimumFractionDigits: decimals, maximumFractionDigits: decimals}))]))];
  }

  /** All columns share one scale, so that their effects can be compared. */
  function dependence({effects, classes}, members) {
    const curves = effects.dependence.filter(curve => curve.points.every(point => Number.isFinite(point.prediction)));
    const predictions = curves.flatMap(curve => curve.points.map(point => point.prediction));
    const [low, high] = [Math.min(...predictions), Math.max(...predictions)];
    if (!(high > low)) return [];
    const range = [low - (high - low) / 20, high + (high - low) / 20];
    return [el('h3', null, 'How the prediction depends on the columns'),
      el('p', null, `Each point is the mean prediction for ${count(effects.averaged_examples)} examples that were all given that value`
        + `${effects.members < members ? `, by ${effects.members} of the ${members} networks` : ''}. It describes the model, not cause and effect.`),
      el('div', {class: 'charts'}, ...curves.map(curve => figure('dependence', curve.column, `${classes.length ? 'probability of' : 'predicted'} ${curve.output}`,
        ...(curve.points.filter(point => point.position != null).length > 1
          ? dependenceCurve(curve, classes.length ? 'mean probability' : 'mean prediction', range) : dependenceDots(curve, range)))))];
  }

  function sentences({delivered, epochs}, evaluation) {
    const epoch = value => count(+value.toFixed(2));
    return [
      delivered && (delivered.best ? `This is the model of epoch ${epoch(delivered.epoch)} of ${epoch(epochs)}, which had the ${delivered.metric ? `best validation ${delivered.metric}` : 'lowest validation loss'}.`
        : `This is the last model, that of epoch ${epoch(delivered.epoch)}.`),
      delivered?.members > 1 && `It is an ensemble that averages ${delivered.members} networks.`,
      evaluation && `It was evaluated on ${count(evaluation.examples)} ${evaluation.split} examples.`,
      evaluation?.split === 'validation' && evaluation.metrics.some(metric => metric.name.endsWith('% coverage'))
        && 'Quantiles are calibrated on the validation examples, so only test examples measure their coverage on new data.',
      delivered?.final_model && `All figures here describe this model. New data is scored by a second one, in ${delivered.final_model}/, which is trained on all rows.`,
      delivered?.stop_after_round && `Training reached its limit after round ${delivered.stop_after_round}.`,
      delivered?.stopped_early && `Training stopped early because the validation ${delivered.metric ? `${delivered.metric} no longer improved` : 'loss no longer fell'}.`,
    ].filter(Boolean).join(' ');
  }

  /** What stands at the top of the page; nothing for a run that has not delivered a model to speak of. */
  function outcome({summary, evaluation}) {
    if (!evaluation && !summary.delivered?.best && !summary.delivered?.final_model) return [];
    return [
      el('p', {id: 'quorum-delivered'}, sentences(summary, evaluation)),
      evaluation?.warning && el('p', {class: 'warning', role: 'alert'}, evaluation.warning),
    ].filter(Boolean);
  }

  /** What follows the charts of the training. */
  function section({summary, evaluation}) {
    if (!evaluation) return [];
    return [
      el('h3', null, 'Model'),
      el('div', {class: 'charts'}, metrics(evaluation), evaluation.classes.length ? confusion(evaluation) : null,
        roc(evaluation), calibration(evaluation), residuals(evaluation), overTime(evaluation), importance(evaluation, summary.delivered?.members),
        evaluation.effects ? segments(evaluation) : null),
      ...(evaluation.effects ? dependence(evaluation, summary.delivered?.members) : []),
    ].filter(Boolean);
  }

  return {outcome, section};
})();
