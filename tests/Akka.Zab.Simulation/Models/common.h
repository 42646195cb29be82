/* `spin -DMUTATION=NAME` breaks the rule that a model guards with Mutated(NAME). */
#ifndef MUTATION
#define MUTATION NONE
#endif
#define Mutated(name) (MUTATION == name)

#define When(condition, ...) if :: (condition) -> __VA_ARGS__ :: else fi
#define Max(a, b) ((a) > (b) -> (a) : (b))
#define Min(a, b) ((a) < (b) -> (a) : (b))
