// The algorithm of Porcupine (Wing and Gong, Lowe), for registers with read, write, compare-and-set and append, checked per key: a
// doubly linked list of calls and returns, a bit for every operation on the register, and a cache of (bits, state) by a hash of the
// bits. Written after the published description to measure against; the original is in Go.
//
//     wgl register FILE MAX      FILE: a line "key kind a b invoked returned" for each operation, in the order of events as numbered;
//     wgl kv FILE MAX            kind 0 read of a, 1 write of a, 2 compare-and-set from a to b that matched, 3 one that did not,
//                                4 append of a. Keys are numbers from 0 on. Values are numbers, and for kv texts, "-" for none.
//
// Repeats the check until OPERATIONS_MIN operations are done, because the clock is too coarse for a short history.
// Prints the number of operations, the CPU seconds and the result: 1 if linearizable, 0 if not, and -1 if the search
// stopped at MAX configurations of one register or after 3 s.

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <string>
#include <unordered_map>
#include <vector>

static const size_t OPERATIONS_MIN = 20000;
static const clock_t CLOCK_MAX = 3 * CLOCKS_PER_SEC;

template <class Value> struct Operation {
  int key, kind;
  Value a, b;
  long invoked, returned;
};

struct Node {
  int id;
  bool isCall;
  Node *match, *next, *prev;
};

using Bits = std::vector<uint64_t>;
template <class Value> struct Cached {
  Bits linearized;
  Value state;
};

template <class Value> static bool step(const Operation<Value> &operation, const Value &state, Value &after) {
  switch (operation.kind) {
    case 0: after = state; return state == operation.a;
    case 1: after = operation.a; return true;
    case 2: after = operation.b; return state == operation.a;
    case 3: after = state; return state != operation.a;
    default: after = state + operation.a; return true;
  }
}

static uint64_t hashOf(const Bits &bits) {
  uint64_t hash = 0, ones = 0;
  for (uint64_t word : bits) {
    hash ^= word;
    ones += __builtin_popcountll(word);
  }
  return hash ^ ones;
}

static void lift(Node *call) {
  call->prev->next = call->next;
  call->next->prev = call->prev;
  Node *match = call->match;
  match->prev->next = match->next;
  if (match->next) match->next->prev = match->prev;
}

static void unlift(Node *call) {
  Node *match = call->match;
  match->prev->next = match;
  if (match->next) match->next->prev = match;
  call->prev->next = call;
  call->next->prev = call;
}

template <class Value>
static int checkOne(const std::vector<Operation<Value>> &operations, const Value &initial, size_t max) {
  const size_t n = operations.size();
  struct Event { long time; bool isCall; int id; };
  std::vector<Event> events;
  for (size_t i = 0; i < n; i++) {
    events.push_back({operations[i].invoked, true, (int)i});
    events.push_back({operations[i].returned, false, (int)i});
  }
  std::stable_sort(events.begin(), events.end(), [](const Event &x, const Event &y) {
    return x.time != y.time ? x.time < y.time : x.isCall > y.isCall;
  });
  std::vector<Node> nodes(2 * n + 1);
  std::vector<Node *> calls(n);
  Node *head = &nodes[2 * n];
  *head = {-1, false, nullptr, nullptr, nullptr};
  Node *last = head;
  for (size_t i = 0; i < 2 * n; i++) {
    Node *node = &nodes[i];
    *node = {events[i].id, events[i].isCall, nullptr, nullptr, last};
    last->next = node;
    last = node;
    if (events[i].isCall) calls[events[i].id] = node;
    else calls[events[i].id]->match = node;
  }
  Bits linearized((n + 63) / 64);
  std::unordered_map<uint64_t, std::vector<Cached<Value>>> cache;
  std::vector<std::pair<Node *, Value>> stack;
  size_t size = 0;
  Value state = initial;
  Node *entry = head->next;
  while (head->next) {
    if (entry->isCall) {
      Value after;
      if (!step(operations[entry->id], state, after)) {
        entry = entry->next;
        continue;
      }
      Bits with = linearized;
      with[entry->id / 64] |= 1ull << (entry->id % 64);
      auto &row = cache[hashOf(with)];
      bool known = std::any_of(row.begin(), row.end(), [&](const Cached<Value> &cached) {
        return cached.state == after && cached.linearized == with;
      });
      if (known) {
        entry = entry->next;
        continue;
      }
      if (++size > max || (size % 256 == 0 && clock() > CLOCK_MAX)) return -1;
      row.push_back({with, after});
      stack.push_back({entry, state});
      state = after;
      linearized = with;
      lift(entry);
      entry = head->next;
    } else {
      if (stack.empty()) return 0;
      entry = stack.back().first;
      state = stack.back().second;
      stack.pop_back();
      linearized[entry->id / 64] &= ~(1ull << (entry->id % 64));
      unlift(entry);
      entry = entry->next;
    }
  }
  return 1;
}

template <class Value> static int check(const std::vector<Operation<Value>> &operations, const Value &initial, size_t max) {
  std::vector<std::vector<Operation<Value>>> registers;
  for (const Operation<Value> &operation : operations) {
    if ((size_t)operation.key >= registers.size()) registers.resize(operation.key + 1);
    registers[operation.key].push_back(operation);
  }
  for (const auto &each : registers) {
    int verdict = checkOne(each, initial, max);
    if (verdict != 1) return verdict;
  }
  return 1;
}

static bool read(FILE *file, int &value) { return fscanf(file, "%d", &value) == 1; }
static bool read(FILE *file, std::string &value) {
  static char text[65536];
  if (fscanf(file, "%65535s", text) != 1) return false;
  value = strcmp(text, "-") == 0 ? "" : text;
  return true;
}

template <class Value> static void run(FILE *file, const Value &initial, size_t max) {
  std::vector<Operation<Value>> operations;
  Operation<Value> operation;
  while (fscanf(file, "%d %d", &operation.key, &operation.kind) == 2 && read(file, operation.a) &&
         read(file, operation.b) && fscanf(file, "%ld %ld", &operation.invoked, &operation.returned) == 2) {
    operations.push_back(operation);
  }
  clock_t begin = clock();
  int verdict = 1;
  size_t count = 0;
  while (verdict == 1 && count < OPERATIONS_MIN) {
    verdict = check(operations, initial, max);
    count += operations.size();
  }
  printf("%zu %f %d\n", count, double(clock() - begin) / CLOCKS_PER_SEC, verdict);
}

int main(int argc, char **argv) {
  if (argc != 4) return 2;
  FILE *file = fopen(argv[2], "r");
  if (!file) return 2;
  size_t max = strtoull(argv[3], nullptr, 10);
  if (strcmp(argv[1], "kv") == 0) run<std::string>(file, "", max);
  else run<int>(file, -1, max);
  fclose(file);
}
