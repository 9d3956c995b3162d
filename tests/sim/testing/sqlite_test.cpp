// SPDX-License-Identifier: Apache-2.0
// SQLite on the simulated disk: it survives all crashes, and the test notices when it cannot.
#include "raft/storage/file_system.hpp"

#include <absl/strings/str_format.h>

#include <memory>

#include "tests/sim/testing/node_programs.hpp"
#include "tests/sim/testing/sqlite_files.hpp"

namespace sqlite_in_simulator {
namespace {

namespace simulated = atomix::testing;
using atomix::context;

struct settings {
  const char* synchronous = "EXTRA";
  bool deletes_journal = false;
};

/// Returns the first column of the last row.
absl::StatusOr<std::string> execute(sqlite3* db, const std::string& sql) {
  std::string last;
  const auto on_row = [](void* to, int, char** columns, char**) {
    *static_cast<std::string*>(to) = columns[0] == nullptr ? "" : columns[0];
    return 0;
  };
  const int code = sqlite3_exec(db, sql.c_str(), on_row, &last, nullptr);
  if (code == SQLITE_OK) return last;
  const bool blames_disk = code == SQLITE_IOERR || code == SQLITE_FULL || code == SQLITE_CANTOPEN;
  return absl::Status{
      blames_disk ? absl::StatusCode::kUnavailable : absl::StatusCode::kDataLoss,
      sqlite3_errmsg(db)};
}

// Each account fills a page, so a transfer from all to one changes many pages of the file.
constexpr const char* create_tables = R"(
  BEGIN;
  CREATE TABLE IF NOT EXISTS accounts(id INTEGER PRIMARY KEY, balance, padding);
  CREATE TABLE IF NOT EXISTS transfers(id INTEGER PRIMARY KEY, count);
  INSERT OR IGNORE INTO transfers VALUES (0, 0);
  WITH RECURSIVE n(i) AS (VALUES (0) UNION ALL SELECT i + 1 FROM n WHERE i < 7)
    INSERT OR IGNORE INTO accounts SELECT i, 0, zeroblob(3000) FROM n;
  COMMIT;
  SELECT (SELECT sum(balance) FROM accounts) || ' ' || (SELECT * FROM pragma_integrity_check))";

own_nodes::main_task bank(context& c, settings how) {
  const files_vfs vfs{c};
  const std::string path = c.directory() + "/bank.db";
  const std::string journal = path + "-journal";
  c.sometimes(
      c.files().open(journal, atomix::raft::open_mode::existing).ok(), "a start finds a journal");
  if (how.deletes_journal) c.files().remove(journal).IgnoreError();
  sqlite3* opened = nullptr;
  sqlite3_open(path.c_str(), &opened);
  const std::unique_ptr<sqlite3, int (*)(sqlite3*)> db{opened, sqlite3_close};
  auto answer = execute(
      opened, absl::StrFormat("PRAGMA synchronous = %s; %s", how.synchronous, create_tables));
  c.require(
      absl::IsUnavailable(answer.status()) || answer.value_or("") == "0 ok",
      "the database is consistent",
      answer.value_or(answer.status().ToString()));
  if (answer.ok()) answer = execute(opened, "SELECT count FROM transfers");
  while (answer.ok() && !c.stopping()) {
    c.log(*answer);
    co_await c.sleep(std::chrono::milliseconds{c.random().between(1, 200)});
    const std::uint64_t to = c.random().below(8);
    answer = execute(
        opened,
        absl::StrFormat(
            R"(
      BEGIN;
      UPDATE accounts SET balance = balance - 1;
      UPDATE accounts SET balance = balance + 8 WHERE id = %d;
      UPDATE transfers SET count = count + 1;
      COMMIT;
      SELECT count FROM transfers)",
            to));
  }
  co_return answer.status();
}

simulated::result check_bank(
    const settings& how, const simulated::options& options, bool checks_commits = true) {
  return simulated::check(
      [=] {
        const auto is_durable = [=, committed = 0L](const simulated::log_line& line) mutable {
          return std::exchange(committed, std::stol(line.text)) <= std::stol(line.text)
                 || !checks_commits;
        };
        return own_nodes::servers(1, [how](context& c) { return bank(c, how); })
            .log_invariant("commits are durable", is_durable);
      },
      options);
}

simulated::options crashes(std::size_t runs, const char* disk = "posix") {
  simulated::options how = own_nodes::runs_with("kill,power-cut,struck,blackout", runs);
  how.disk = disk;
  return how;
}

TEST(sqlite, survives_all_crashes_with_synchronous_extra) {
  for (const char* disk : {"posix", "ext4"}) {
    const auto r = check_bank({}, crashes(100, disk));
    ASSERT_TRUE(r.ok()) << r;
    EXPECT_GT(r.sums.sometimes.at("a start finds a journal"), r.runs / 2) << r;
    EXPECT_GT(r.sums.lossy_power_cuts, r.runs / 2) << r;
  }
}

TEST(sqlite, without_its_journal_is_found_within_20_runs) {
  for (std::uint64_t first_seed = 1; first_seed < 1'000; first_seed += 100) {
    simulated::options how = own_nodes::runs_with("all", 20);
    how.time = simulated::options{}.time;
    how.seed = first_seed;
    const auto r = check_bank({.deletes_journal = true}, how, false);
    ASSERT_FALSE(r.ok()) << r;
    EXPECT_EQ(r.found->claim, "the database is consistent") << r;
  }
}

// SQLite's manual says so: without EXTRA, the removal of the journal is not synced.
TEST(sqlite, may_lose_its_last_commit_with_synchronous_full) {
  simulated::options how = crashes(20);
  how.shrink_runs = 100;
  const auto r = check_bank({.synchronous = "FULL"}, how);
  ASSERT_FALSE(r.ok()) << r;
  EXPECT_EQ(r.found->claim, "commits are durable") << r;
  EXPECT_EQ(r.happens_on_ext4, true) << r;
}

}  // namespace
}  // namespace sqlite_in_simulator
