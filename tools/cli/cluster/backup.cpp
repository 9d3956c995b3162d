// SPDX-License-Identifier: Apache-2.0
#include "tools/cli/cluster/backup.hpp"

#include "actors/admin/member_search.hpp"
#include "actors/admin/server_requests.hpp"
#include "actors/base/escaped_text.hpp"

#include "raft/storage/snapshots/snapshot_stream.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_format.h>
#include <absl/strings/strip.h>
#include <unistd.h>

#include <chrono>
#include <cstdio>

#include "tools/cli/cluster/backup_target.hpp"

namespace atomix::tools {
namespace {

/// Shows the progress in one line on a terminal, after the first second. The line is erased at the
/// end.
class backup_progress {
 public:
  backup_progress() = default;
  backup_progress(const backup_progress&) = delete;
  backup_progress& operator=(const backup_progress&) = delete;
  ~backup_progress() {
    if (is_shown_) std::fputs("\r\033[K", stderr);
  }

  void show(std::uint64_t bytes, std::uint64_t size) {
    const auto now = std::chrono::steady_clock::now();
    if (!is_terminal_ || now < due_) return;
    due_ = now + std::chrono::milliseconds{200};
    is_shown_ = true;
    constexpr double megabyte = 1e6;
    const std::string line = absl::StrFormat(
        "\r\033[Ksaved %.1f of %.1f MB",
        static_cast<double>(bytes) / megabyte,
        static_cast<double>(size) / megabyte);
    std::fputs(line.c_str(), stderr);
  }

 private:
  const bool is_terminal_ = ::isatty(STDERR_FILENO) != 0;
  std::chrono::steady_clock::time_point due_ =
      std::chrono::steady_clock::now() + std::chrono::seconds{1};
  bool is_shown_ = false;
};

class backup_run {
 public:
  backup_run(const backup_arguments& a, backup_target& target) : a_(a), target_(target) {}

  /// Tries the sources in turn, because any member may have a full disk, or fail while it sends.
  absl::Status save(const std::vector<backup_source>& sources) {
    absl::Status outcome;
    for (const backup_source& source : sources) {
      if (!outcome.ok()) say(absl::StrCat(outcome.message(), " Trying ", source.name, "."));
      outcome = &source == &sources.back() ? save_from_last(source) : save_from(source);
      if (outcome.ok()) return commit(source);
      if (!written_.ok()) return written_;
      const std::string what = absl::StrCat(
          "No backup from ", source.name, ": ", absl::StripSuffix(outcome.message(), "."), ".");
      if (!target_.rewind()) {
        return absl::AbortedError(
            absl::StrCat(
                what, " What was written is incomplete: discard it, and repeat the command."));
      }
      outcome = absl::Status{outcome.code(), what};
    }
    return outcome;
  }

 private:
  // The last source may be starting or catching up, so it is asked again until the timeout.
  absl::Status save_from_last(const backup_source& source) {
    absl::Status outcome;
    actors::retry_for(a_.timeout, [&] {
      outcome = save_from(source);
      return absl::IsUnavailable(outcome) && target_.rewind() ? outcome : absl::OkStatus();
    }).IgnoreError();
    return outcome;
  }

  // After data_loss or aborted the member has another snapshot, so it is asked again.
  absl::Status save_from(const backup_source& source) {
    constexpr int attempts_max = 3;
    for (int attempt = 1;; ++attempt) {
      absl::Status outcome = receive(source);
      const bool may_retry = absl::IsDataLoss(outcome) || absl::IsAborted(outcome);
      if (!may_retry || attempt == attempts_max || !target_.rewind()) return outcome;
      say(absl::StrCat(
          source.name, ": ", absl::StripSuffix(outcome.message(), "."), ". Trying again."));
    }
  }

  absl::Status receive(const backup_source& source) {
    received_ = {};
    backup_progress progress;
    const auto take = [&](std::string_view part, std::uint64_t size) {
      if (auto s = received_.add(part); !s.ok()) return s;
      written_ = target_.write(part);
      progress.show(received_.bytes(), size);
      return written_;
    };
    return actors::save_snapshot(source.endpoint, source.at_least, a_.timeout, take, a_.tls);
  }

  absl::Status commit(const backup_source& source) {
    if (auto s = target_.commit(); !s.ok()) return s;
    const std::uint64_t index = received_.index().value();
    record result{{"file", a_.file}, {"index", index}, {"bytes", received_.bytes()}};
    if (a_.stale && a_.output == output_format::json) result.push_back({"stale", true});
    if (!target_.is_standard_output()) print_record(a_.output, result);
    for (const state_difference& d : source.differences) {
      say(absl::StrFormat(
          "The backup may be wrong: it is from %s, whose resource '%s' differs from that on %s. "
          "Choose a member with --from.",
          source.name,
          actors::escaped(d.resource),
          actors::escaped(d.member)));
    }
    if (!a_.stale) return absl::OkStatus();
    say(absl::StrFormat(
        "Acknowledged writes may be missing: the backup ends with entry %d, "
        "as far as %s knows the log to be committed%s.",
        index,
        source.name,
        source.last > index ? absl::StrCat(". Its log goes on to entry ", source.last) : ""));
    return absl::OkStatus();
  }

  const backup_arguments& a_;
  backup_target& target_;
  raft::snapshot_stream_check received_;
  absl::Status written_;  // a write error ends the run: another source would not help
};

}  // namespace

int save_backup(const backup_arguments& a) {
  const auto target = backup_target::open(a.file);
  if (!target.ok()) return fail(target.status());
  const auto sources = find_backup_sources(a);
  if (!sources.ok()) return fail(sources.status());
  const absl::Status outcome = backup_run{a, **target}.save(*sources);
  return outcome.ok() ? int{exit_ok} : fail(outcome);
}

}  // namespace atomix::tools
