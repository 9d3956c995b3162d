// SPDX-License-Identifier: Apache-2.0
// page/record.js reads these rows, so change both files together.
#include "sim/report/load.hpp"
#include "sim/report/timeline.hpp"
#include "sim/world/record/escape.hpp"

#include <algorithm>
#include <deque>
#include <map>
#include <optional>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace atomix::sim {
namespace {

/// Gives each distinct text a number: most labels of a run are repeated often.
class text_table {
 public:
  std::string number(const std::string& text) {
    const auto [place, is_new] = numbers_.try_emplace(text, texts_.size());
    if (is_new) texts_.emplace_back(place->first);
    return std::to_string(place->second);
  }
  void write(text_sink& out) const {
    const char* between = "\n";
    for (const std::string_view text : texts_) {
      out.write(between + json_string(text));
      between = ",\n";
    }
  }

 private:
  std::unordered_map<std::string, std::size_t> numbers_;  // looked up only, never walked
  std::deque<std::string_view> texts_;                    // the keys of `numbers_`
};

/// Writes `"name":[[...],[...]]`, with a row for each item.
template <class Items, class Row>
void write_rows(text_sink& out, std::string_view name, const Items& items, Row row) {
  out.write("\"");
  out.write(name);
  out.write("\":[");
  const char* between = "\n[";
  for (const auto& item : items) {
    out.write(between + row(item) + "]");
    between = ",\n[";
  }
  out.write("],\n");
}

std::string show(std::uint64_t number) {
  return std::to_string(number);
}

template <class... Parts>
std::string row_of(const std::string& first, const Parts&... rest) {
  return (first + ... + ("," + rest));
}

void write_head(const run_record& r, text_sink& out) {
  // 64-bit numbers are written as strings, because JavaScript's numbers are exact only up to 2^53.
  out.write("\"seed\":\"" + show(r.seed) + "\",\"hash\":\"" + hexadecimal(r.trace_hash) + "\",\n");
  out.write("\"title\":" + json_string(r.title) + ",\n\"command\":" + json_string(r.command));
  out.write(",\n\"build\":" + json_string(r.build) + ",\n\"plan\":" + json_string(r.plan));
  out.write(",\n\"planted\":" + json_string(r.planted) + ",\n\"repro\":" + json_string(r.repro));
  out.write(",\n\"reproSize\":" + json_string(r.repro_size));
  out.write(",\n\"reproReport\":" + json_string(r.repro_report) + ",\n\"valid\":");
  out.write(r.valid ? "true" : "false");
  out.write(r.is_of_history ? ",\"isOfHistory\":true" : "");
  out.write(",\"duration\":" + show(r.duration));
  out.write(",\"calm\":" + (r.calm_from ? show(*r.calm_from) : "null") + ",\n");
  write_rows(out, "findings", r.findings, [](const reported_violation& f) {
    return row_of(json_string(f.check), json_string(f.sentence), json_string(f.where), show(f.at));
  });
  write_rows(out, "statistics", r.statistics, [](const auto& s) {
    return row_of(json_string(s.first), json_string(s.second));
  });
  write_rows(out, "leftOut", r.left_out, [](const std::string& what) { return json_string(what); });
  write_rows(out, "lanes", r.lanes, [](const lane& l) {
    return row_of(json_string(l.name), show(l.replica ? 1 : 0), show(l.node ? 1 : 0));
  });
}

void write_world(const run_record& r, text_table& texts, text_sink& out) {
  write_rows(out, "roles", r.roles, [&](const role_span& s) {
    return row_of(
        show(s.lane),
        show(s.from),
        show(s.to),
        texts.number(s.role),
        show(s.term),
        texts.number(s.tags));
  });
  write_rows(out, "messages", r.messages, [&](const message_arrow& m) {
    const auto fate = static_cast<std::uint64_t>(m.fate);
    return row_of(
        show(m.from), show(m.to), show(m.sent), show(m.arrived), show(fate), texts.number(m.label));
  });
  write_rows(out, "disk", r.disk, [&](const disk_mark& d) {
    return row_of(
        show(d.lane), show(d.from), show(d.to), texts.number(d.what), texts.number(d.label));
  });
  write_rows(out, "faults", r.faults, [&](const fault_band& f) {
    std::string lanes;
    for (const std::size_t l : f.lanes)
      lanes += (lanes.empty() ? "" : ",") + show(l);
    return row_of(
        texts.number(f.kind), show(f.from), show(f.to), "[" + lanes + "]", texts.number(f.label));
  });
  write_rows(out, "clocks", r.clocks, [](const clock_point& c) {
    return row_of(show(c.lane), show(c.at), std::to_string(c.offset_ns));
  });
}

// Returns the text of `v`, shortened. A read of a large set would fill the page, and the history
// has all of it.
std::string shown_value(const checker::value& v) {
  constexpr std::size_t bytes_max = 1'000;
  std::string text = checker::to_text(v);
  if (text.size() > bytes_max) text.erase(bytes_max).append("...");
  return text;
}

/// Returns the position in `OUTCOMES` of page/words.js.
std::uint64_t outcome_number(const call_bar& c) {
  return c.is_open() ? 3 : static_cast<std::uint64_t>(c.op.known);
}

std::string call_row(const call_bar& c, std::size_t lane, text_table& texts) {
  return row_of(
      show(lane),
      c.op.process.as<std::int64_t>() == nullptr ? json_string(shown_value(c.op.process))
                                                 : checker::to_text(c.op.process),
      texts.number(c.object()),
      texts.number(c.op.f),
      texts.number(c.op.argument.is_nil() ? "" : shown_value(c.op.argument)),
      texts.number(c.has_result ? shown_value(c.op.result) : ""),
      show(c.began()),
      show(c.ended()),
      show(outcome_number(c)),
      c.order ? show(*c.order) : std::string("null"),
      std::string(c.impossible ? "1" : "0"),
      texts.number(c.why),
      texts.number(c.error));
}

/// Returns the positions in the record of the calls that the page shows.
std::vector<std::size_t> shown_calls(const run_record& record) {
  std::vector<std::size_t> shown;
  for (std::size_t i = 0; i < record.calls.size(); ++i) {
    const call_bar& c = record.calls[i];
    const bool is_inside =
        c.began() >= record.calls_shown_from && c.began() <= record.calls_shown_until;
    if (!c.implied && (is_inside || c.impossible || !c.label.empty())) shown.push_back(i);
  }
  return shown;
}

void write_calls(const run_record& record, text_table& texts, text_sink& out) {
  std::map<std::string_view, std::size_t> lanes;
  for (std::size_t i = 0; i < record.lanes.size(); ++i)
    lanes[record.lanes[i].name] = i;
  const std::vector<std::size_t> shown = shown_calls(record);
  write_rows(out, "calls", shown, [&](std::size_t position) {
    const call_bar& c = record.calls[position];
    const auto proof = std::lower_bound(shown.begin(), shown.end(), c.proof.value_or(~0ULL));
    const bool is_shown = proof != shown.end() && *proof == c.proof;
    const auto row = static_cast<std::uint64_t>(proof - shown.begin());
    std::string text =
        row_of(call_row(c, lanes.at(c.caller), texts), is_shown ? show(row) : "null");
    return c.label.empty() ? text : row_of(text, json_string(c.label), json_string(c.edge));
  });
  write_rows(out, "load", load_of(record), [](const load_slice& slice) {
    std::string text = row_of(show(slice.ended[0]), show(slice.ended[1]), show(slice.ended[2]));
    for (const sim_duration latency : slice.latencies)
      text = row_of(text, show(latency));
    return text;
  });
}

std::string times_by_lane(const std::vector<std::optional<sim_time>>& times) {
  std::string text;
  for (std::size_t i = 0; i < times.size(); ++i) {
    text += i == 0 ? "" : ",";
    text += times[i] ? show(*times[i]) : "null";
  }
  return "[" + text + "]";
}

std::string entry_row(const log_entry& e, text_table& texts) {
  return row_of(
      show(e.index),
      show(e.term),
      texts.number(e.text),
      times_by_lane(e.saved),
      times_by_lane(e.replaced),
      times_by_lane(e.committed));
}

}  // namespace

void write_record_json(const run_record& record, text_sink& out) {
  text_table texts;
  out.write("{");
  write_head(record, out);
  write_world(record, texts, out);
  write_calls(record, texts, out);
  write_rows(out, "log", record.log, [&](const log_line& l) {
    return row_of(show(l.lane), show(l.at), texts.number(l.kind), texts.number(l.text));
  });
  write_rows(
      out, "entries", record.entries, [&](const log_entry& e) { return entry_row(e, texts); });
  out.write("\"texts\":[");
  texts.write(out);
  out.write("]}\n");
}

}  // namespace atomix::sim
